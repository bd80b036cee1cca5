package io.barnabas.metadata.controller;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

import io.barnabas.metadata.controller.decision.ChangeNote;
import io.barnabas.metadata.controller.decision.Decision;
import io.barnabas.metadata.image.BarnabasVersion;
import io.barnabas.metadata.image.BrokerImage;
import io.barnabas.metadata.image.MetadataImage;
import io.barnabas.metadata.image.MoveJob;
import io.barnabas.metadata.image.MovesImage;
import io.barnabas.metadata.image.PartitionImage;
import io.barnabas.metadata.image.ReplicaMove;
import io.barnabas.protocol.ApiException;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.message.AlterMoveJobRequest;
import io.barnabas.protocol.message.AlterMoveJobResponse;
import io.barnabas.protocol.metadata.MoveJobRecord;
import io.barnabas.protocol.metadata.MoveTaskRecord;
import io.barnabas.protocol.move.EnumCodes;
import io.barnabas.protocol.move.MoveJobAction;
import io.barnabas.protocol.move.MoveJobState;
import io.barnabas.protocol.move.MoveTask;
import io.barnabas.protocol.wire.ApiMessage;

/**
 * Submits, pauses and cancels the job that moves replicas: AlterMoveJob (API 1013, our own). One object makes one
 * decision, whose records are committed together.
 */
final class MoveJobsDecider {
    private static final int MAX_TOPIC_CHARS = 1_000_000;
    /** Below level 1, the record must fit into the value of a config. */
    private static final int MAX_LEGACY_TOPIC_CHARS = 24_000;

    private static final String AGAIN = " Run the command again to continue, or \"barnabas cluster balance --cancel\".";

    private final EffectiveConfigs effective;
    private final ConfigsDecider configs;
    private final List<ApiMessage> records = new ArrayList<>();
    /** Includes the records. */
    private MetadataImage image;

    MoveJobsDecider(MetadataImage image, EffectiveConfigs effective, ConfigsDecider configs) {
        this.image = image;
        this.effective = effective;
        this.configs = configs;
    }

    Decision<AlterMoveJobResponse> alter(AlterMoveJobRequest request, long wallClockMs, String requester) {
        try {
            var action = EnumCodes.decode(MoveJobAction.values(), request.action());
            var response =
                    switch (action) {
                        case SUBMIT -> submit(request, wallClockMs);
                        case PAUSE -> pause(request.jobId());
                        case CANCEL -> {
                            adoptLegacyNote();
                            yield cancel("Stopped by \"barnabas cluster balance --cancel\".");
                        }
                    };
            response.jobId(job().id()).movesUnderWay(underWay().size());
            var note = new ChangeNote(requester);
            note.add("altered move job " + job().id() + " ("
                    + image.moves().task().command() + "): " + action);
            return new Decision<>(records, response, records.isEmpty() ? null : note.line());
        } catch (IllegalArgumentException e) {
            return Decision.nothing(failure(ErrorCode.INVALID_REQUEST, e.getMessage()));
        } catch (ApiException e) {
            return Decision.nothing(failure(e.error(), e.getMessage()));
        }
    }

    /** Cancels a job for the controller itself, unless it has changed since. */
    Decision<Boolean> cancel(MoveJob seen, String reason) {
        return job().equals(seen)
                ? new Decision<>(records, true, reason + " " + cancel(reason).summary())
                : Decision.nothing(false);
    }

    private AlterMoveJobResponse cancel(String reason) {
        boolean isOpen = job().isRunning()
                || job().state() == MoveJobState.PAUSED
                || !job().obstacles().isEmpty();
        if (!isOpen && underWay().isEmpty() && job().cordonedBrokers().isEmpty()) {
            return new AlterMoveJobResponse().summary("No command is moving replicas." + others());
        }
        image.moves().ofJobs().forEach(this::takeBack);
        var rest = underWay().stream()
                .limit(3)
                .map(move -> move.nameIn(image.topics()).toString())
                .toList();
        var summary = (rest.isEmpty()
                        ? "The moves under way are cancelled; finished ones stay."
                        : String.join(", ", rest) + " cannot be moved back while no old replica is up and in sync."
                                + stillUnderWay())
                + cordons(" is no longer cordoned.");
        write(job().toRecord(MoveJobState.CANCELLED)
                .cordonedBrokers(List.of())
                .obstacles(List.of())
                .cancellation(reason + " " + summary));
        return rest.isEmpty()
                ? new AlterMoveJobResponse().summary(summary + others())
                : failure(ErrorCode.INVALID_REPLICA_ASSIGNMENT, summary);
    }

    /** Adds what follows from another decision: a cordon ends with its broker, and level 1 ends the old form. */
    <R> Decision<R> after(Decision<R> other) {
        boolean wasTyped = BarnabasVersion.TYPED_RECORDS.isEnabled(image);
        add(other.records());
        var registered = job().cordonedBrokers().stream()
                .filter(id -> image.cluster().broker(id) != null)
                .toList();
        if (!registered.equals(job().cordonedBrokers())) {
            write(job().toRecord().cordonedBrokers(registered));
        }
        var note = other.note();
        if (!wasTyped && BarnabasVersion.TYPED_RECORDS.isEnabled(image)) {
            try {
                adoptLegacyNote();
            } catch (IllegalArgumentException e) {
                // The note stays, and "cluster status" names it.
                note = e.getMessage();
            }
        }
        return new Decision<>(records, other.response(), note, other.divisible());
    }

    private AlterMoveJobResponse submit(AlterMoveJobRequest request, long wallClockMs) {
        var task = MoveTask.of(new MoveTaskRecord()
                .kind(request.kind())
                .brokerId(request.brokerId())
                .topics(request.topics())
                .replicationFactor(request.replicationFactor()));
        long rate = request.bytesPerSecond();
        check(task, rate);
        if (LegacyMoveNote.text(image) != null && new LegacyMoveNote(image).isCommandAtWork(wallClockMs)) {
            throw new ApiException(
                    ErrorCode.OPERATION_NOT_ATTEMPTED,
                    "A command of release 0.3.0 is moving replicas, or did so a moment ago.");
        }
        adoptLegacyNote();
        if (job().isRunning()) {
            write(job().toRecord().bytesPerSecond(rate));
        } else {
            begin(task, MoveJobState.RUNNING, rate, List.of(task.brokerId()));
            for (var move : image.moves().ofJobs()) {
                if (!move.isUnderWay(image.topics())) {
                    write(move.removal());
                } else if (move.partitionIn(image.topics()).addingReplicas().contains(task.brokerId())) {
                    takeBack(move);
                }
            }
        }
        underWay().forEach(move -> write(move.toRecord().bytesPerSecond(rate)));
        return new AlterMoveJobResponse();
    }

    private void check(MoveTask task, long rate) {
        int maxChars = BarnabasVersion.TYPED_RECORDS.isEnabled(image) ? MAX_TOPIC_CHARS : MAX_LEGACY_TOPIC_CHARS;
        need(rate >= MoveTask.LOWEST_RATE && rate <= MoveTask.HIGHEST_RATE, "The rate must be from 1K to 1024G.");
        need(task.kind() != MoveTask.Kind.REMOVE || task.brokerId() >= 0, "The id of the broker is missing.");
        need(
                task.kind() != MoveTask.Kind.REPLICATE
                        || (task.replicationFactor() >= 1
                                && task.replicationFactor()
                                        <= image.cluster().brokers().size()),
                "The replication factor must be from 1 to the number of brokers.");
        need(
                task.topics().stream().allMatch(topic -> image.topics().byName(topic) != null),
                "One of the topics does not exist.");
        need(
                task.topics().stream().mapToLong(topic -> topic.length() + 2).sum() <= maxChars,
                "The names of the topics have more than " + maxChars + " characters. Name fewer, or use --all.");
        if (job().isRunning() && !image.moves().task().equals(task)) {
            throw new ApiException(
                    ErrorCode.REASSIGNMENT_IN_PROGRESS,
                    "Another command is moving replicas: \"barnabas "
                            + image.moves().task().command()
                            + "\". Its job goes on even if it was killed. Repeat it to watch the job, or stop that with \"barnabas cluster balance --cancel\".");
        }
    }

    private static void need(boolean holds, String otherwise) {
        if (!holds) {
            throw new IllegalArgumentException(otherwise);
        }
    }

    /** The new job inherits the cordons and the moves of the last one. */
    private void begin(MoveTask task, MoveJobState state, long rate, List<Integer> toCordon) {
        var active =
                image.cluster().brokers().stream().filter(BrokerImage::isActive).toList();
        var old = active.stream()
                .filter(broker -> !broker.features().containsKey(BarnabasVersion.FEATURE))
                .map(BrokerImage::id)
                .toList();
        if (!old.isEmpty()) {
            throw new ApiException(ErrorCode.UNSUPPORTED_VERSION, "The brokers " + old + " would ignore the throttle.");
        }
        write(task.toRecord());
        write(new MoveJobRecord()
                .jobId(job().id() + 1)
                .state(EnumCodes.encode(state))
                .bytesPerSecond(rate)
                .cordonedBrokers(cordonedWith(toCordon))
                .expectedBrokers(active.stream().map(BrokerImage::id).toList()));
    }

    private List<Integer> cordonedWith(List<Integer> more) {
        return image.cluster().brokers().stream()
                .map(BrokerImage::id)
                .filter(id -> more.contains(id) || job().cordonedBrokers().contains(id))
                .toList();
    }

    private AlterMoveJobResponse pause(int jobId) {
        if (job().id() == jobId && job().isRunning()) {
            write(job().toRecord(MoveJobState.PAUSED));
        }
        var moves = underWay().isEmpty() ? " No move of this command is under way." : stillUnderWay();
        return new AlterMoveJobResponse().summary((moves + cordons(" stays cordoned.") + AGAIN).strip());
    }

    /** Also restores the order of replicas that somebody else has moved back, because it decides the preferred leader. */
    private void takeBack(ReplicaMove move) {
        var partition = move.partitionIn(image.topics());
        boolean isUnderWay = move.isUnderWay(image.topics());
        if (isUnderWay && !PlannedMovesDecider.mayCancel(image.cluster(), partition)) {
            return;
        }
        write(move.removal());
        if (isUnderWay
                || (partition != null
                        && !partition.isReassigning()
                        && !partition.replicas().equals(move.after()))) {
            add(List.of(Elections.among(image, effective)
                    .reassign(
                            image.topics().byId(move.topicId()),
                            partition,
                            PlannedMovesDecider.cancellation(partition, move))));
        }
    }

    /** Turns what a command of release 0.3.0 has left into a paused job, so that its moves never lack a throttle. */
    private void adoptLegacyNote() {
        if (LegacyMoveNote.text(image) == null) {
            return;
        }
        var note = new LegacyMoveNote(image);
        var undone = configs.alter(image, note.undo());
        for (var result : undone.response().responses()) {
            need(
                    result.errorCode() == ErrorCode.NONE.code(),
                    "The configs that are noted in " + LegacyMoveNote.KEY
                            + " of all brokers cannot be restored. Do that by hand, and delete the note. "
                            + result.errorMessage());
        }
        if (job().isRunning()) {
            write(job().toRecord().cordonedBrokers(cordonedWith(note.cordoned())));
        } else {
            begin(note.task(), MoveJobState.PAUSED, note.rate(), note.cordoned());
        }
        note.movesUnderWay().forEach(move -> write(move.toRecord()));
        add(undone.records());
    }

    private MoveJob job() {
        return image.moves().job();
    }

    private List<ReplicaMove> underWay() {
        return image.moves().ofJobs().stream()
                .filter(move -> move.isUnderWay(image.topics()))
                .toList();
    }

    private String stillUnderWay() {
        int moves = underWay().size();
        return " Still under way, with the throttle: " + moves + (moves == 1 ? " move." : " moves.");
    }

    private String cordons(String ending) {
        return job().cordonedBrokers().stream()
                .map(id -> " Node " + id + ending)
                .collect(Collectors.joining());
    }

    private String others() {
        long others = image.topics().all().stream()
                .flatMap(topic -> topic.partitions().stream())
                .filter(PartitionImage::isReassigning)
                .count();
        return others == 0
                ? ""
                : " Left alone: " + others + (others == 1 ? " reassignment" : " reassignments") + " of somebody else.";
    }

    private static AlterMoveJobResponse failure(ErrorCode error, String message) {
        return new AlterMoveJobResponse().errorCode(error.code()).errorMessage(message);
    }

    private void write(ApiMessage record) {
        add(MovesImage.write(image, record));
    }

    private void add(List<? extends ApiMessage> more) {
        records.addAll(more);
        image = image.applyAll(more);
    }
}
