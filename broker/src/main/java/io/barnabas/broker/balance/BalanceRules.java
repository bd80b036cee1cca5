package io.barnabas.broker.balance;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;

import io.barnabas.broker.balance.Status.State;
import io.barnabas.broker.client.MoveNotes;
import io.barnabas.metadata.controller.PlannedMove;
import io.barnabas.metadata.image.ClusterImage;
import io.barnabas.metadata.image.ConfigsImage.ResourceType;
import io.barnabas.metadata.image.MetadataImage;
import io.barnabas.metadata.image.PartitionImage;
import io.barnabas.protocol.TopicPartition;
import io.barnabas.protocol.message.DiskUsageRequest;

/**
 * Decides when replicas move, for one term of one active controller. The planner decides where to. It uses no I/O, thread
 * or clock. After {@link #decide}, the caller reports what became of the steps, and only then asks again.
 */
final class BalanceRules {
    /** A command rewrites its note every few seconds. One that stays the same for so long is abandoned. */
    static final long NOTE_MS = 60_000;

    /** Such moves copy nothing, but clients notice each new leader. */
    private static final int MAX_REORDERS = 100;

    private static final long LONG_AGO = Long.MIN_VALUE / 2;

    private final Presence presence = new Presence();
    private final Disks disks = new Disks();
    private final SparedDisks sparedDisks = new SparedDisks();
    private final SparedDisks overflowedDisks = new SparedDisks();
    private final Reassignments reassignments = new Reassignments();
    private final Map<Cause, Round> rounds = new EnumMap<>(Cause.class);
    /** When a move with this cause was last seen under way. */
    private final Map<Cause, Long> movedMs = new EnumMap<>(Cause.class);

    private long othersMs = LONG_AGO;
    private String note;
    private long noteMs = LONG_AGO;
    private Situation now;

    /** What to ask of the controller, and which of its earlier moves have ended. */
    record Decision(List<Step> steps, List<OwnMove> finished, List<OwnMove> cancelled) {}

    /** Notes a change of brokers at once, because a restart may fit between two decisions. */
    void observe(ClusterImage cluster, Set<Integer> ids, BalanceSettings settings, long nowMs) {
        presence.observe(cluster, ids, settings, nowMs);
    }

    void report(DiskUsageRequest usage) {
        disks.report(usage);
    }

    Decision decide(MetadataImage image, BalanceSettings settings, long nowMs) {
        var news = look(image, settings, nowMs);
        var steps = new ArrayList<Step>();
        if (areManyAway()) {
            rounds.clear();
        } else {
            reassignments.underWay().forEach((name, partition) -> giveUpIfHopeless(name, partition, steps));
            for (var cause : Cause.values()) {
                renewRound(cause);
            }
            if (steps.isEmpty()) {
                rounds.values().stream()
                        .filter(round -> !round.waiting().isEmpty())
                        .findFirst()
                        .ifPresent(round -> begin(round, steps));
            }
        }
        return new Decision(steps, news.finished(), news.cancelled());
    }

    /** The controller has committed this step. */
    void accepted(Step step) {
        if (step.request().cancels()) {
            reassignments.expectChange(step.partition());
        } else {
            reassignments.began(step.move());
        }
    }

    /** The controller has refused this step. It is tried again, after the others, if it still fits then. */
    void refused(Step step) {
        if (!step.request().cancels()) {
            rounds.get(step.move().cause()).waiting().add(step.move());
        }
    }

    /** The controller may or may not have committed this step. The next image shows it. */
    void doubtful(Step step) {
        accepted(step);
        reassignments.expectChange(step.partition());
    }

    private Reassignments.News look(MetadataImage image, BalanceSettings settings, long nowMs) {
        reassignments.own().forEach(move -> movedMs.put(move.cause(), nowMs));
        var news = reassignments.observe(image.topics(), settings.pauseMs(), nowMs);
        var brokers = new TreeSet<>(reassignments.holders());
        reassignments.underWay().values().forEach(partition -> brokers.addAll(partition.addingReplicas()));
        image.cluster().brokers().forEach(broker -> brokers.add(broker.id()));
        presence.observe(image.cluster(), brokers, settings, nowMs);
        presence.keepOnly(brokers);
        disks.keepOnly(brokers);
        for (var move : news.finished()) {
            var added = move.move().added();
            added.stream()
                    .filter(id -> disks.sizeOn(id, move.partition()) < 0)
                    .forEach(id -> disks.arrived(id, move.move().bytes() / added.size()));
        }
        var spared = sparedDisks.observe(brokers, disks, settings.diskPercent(), settings, nowMs);
        var overflowed = overflowedDisks.observe(brokers, disks, settings.giveUpPercent(Cause.REPAIR), settings, nowMs);
        now = new Situation(image, settings, nowMs, brokers, spared, overflowed, presence, disks, reassignments);
        var newNote = image.configs().of(ResourceType.BROKER, "").get(MoveNotes.NOTE);
        if (!Objects.equals(note, newNote)) {
            note = newNote;
            noteMs = nowMs;
        }
        if (news.othersAreAtWork() || isCommandAtWork()) {
            othersMs = nowMs;
        }
        return news;
    }

    private boolean isCommandAtWork() {
        return note != null && now.nowMs() - noteMs < NOTE_MS;
    }

    private boolean isRecent(long ms) {
        return now.nowMs() - ms <= now.settings().stableMs();
    }

    /** Many absent brokers point to a fault of the network or of a site, which copying would make worse. */
    private boolean areManyAway() {
        int away = now.brokers(now::isMissed).size();
        return away > now.settings().maxAbsentBrokers()
                || (away > 0 && away >= now.brokers(now::isUp).size());
    }

    private void giveUpIfHopeless(TopicPartition name, PartitionImage partition, List<Step> steps) {
        var move = reassignments.own(name);
        // Otherwise a cancellation would take away all complete copies that are at hand.
        boolean mayCancel = partition.isr().stream()
                .anyMatch(id -> now.isUp(id) && !partition.addingReplicas().contains(id));
        // A command waits for the moves that it finds, so an inherited one must be given up without it.
        boolean isOfCommand = move == null && !reassignments.isInherited(name) && isCommandAtWork();
        if (!mayCancel || isOfCommand) {
            return;
        }
        for (int id : partition.addingReplicas()) {
            var reason = partition.isr().contains(id) ? null : whyHopeless(name, move, id);
            if (reason != null) {
                steps.add(step(name, List.of(), move, reason));
                return;
            }
        }
    }

    /** Returns why a move to this broker should end; null if it should go on. */
    private String whyHopeless(TopicPartition name, OwnMove move, int target) {
        var settings = now.settings();
        if (presence.isAwayFor(target, move == null ? settings.absentMs() : settings.patienceMs(), now.nowMs())) {
            return "Its target, broker " + target + ", stays away.";
        }
        boolean mayBeAutomatic = move != null || reassignments.isInherited(name);
        if (mayBeAutomatic
                && disks.percent(target) > settings.giveUpPercent(move == null ? Cause.REPAIR : move.cause())) {
            return "A disk of its target, broker " + target + ", is " + Math.round(disks.percent(target)) + " % full.";
        }
        return null;
    }

    /** Drops a round that no longer fits, and plans the next one when it is time. */
    private void renewRound(Cause cause) {
        var round = rounds.get(cause);
        if (hindrance(cause) != null || (round != null && !round.fits(now))) {
            rounds.remove(cause);
            round = null;
        }
        if (round != null && !round.waiting().isEmpty()) {
            return;
        }
        if (cause != Cause.SHARE && now.sources(cause).isEmpty()) {
            rounds.remove(cause);
        } else if (hindrance(cause) == null && hasSettled(cause) && (round == null || !isRecent(round.plannedMs()))) {
            rounds.put(cause, Round.plan(cause, now));
        }
    }

    /** A moved replica is deleted some time later. Until then, a plan would relieve its disk a second time. */
    private boolean hasSettled(Cause cause) {
        return switch (cause) {
            case REPAIR -> true;
            case DISK -> !isRecent(movedMs.getOrDefault(Cause.DISK, LONG_AGO));
            case SHARE -> movedMs.values().stream().noneMatch(this::isRecent);
        };
    }

    /** Returns a sentence about what keeps moves with this cause from beginning; null if nothing does. */
    private String hindrance(Cause cause) {
        if (cause == Cause.REPAIR) {
            long longestMs = 2 * now.settings().absentMs();
            boolean isOverdue =
                    now.sources(cause).stream().anyMatch(id -> presence.isAwayFor(id, longestMs, now.nowMs()));
            return isCommandAtWork() && !isOverdue ? "A command is moving replicas." : null;
        }
        if (isRecent(othersMs)) {
            return "Others are moving replicas, or did so a short time ago.";
        }
        if (cause == Cause.DISK) {
            return null;
        }
        var away = now.brokers(id -> now.isMissed(id) && !now.isGone(id));
        if (!away.isEmpty()) {
            return "Brokers " + away + " are away. They keep their replicas for auto.balance.absent.ms.";
        }
        var fresh = now.brokers(id ->
                now.isUp(id) && !now.isStable(id) && reassignments.holders().contains(id));
        if (!fresh.isEmpty()) {
            return "Brokers " + fresh + " have not been seen running for auto.balance.stable.ms yet.";
        }
        boolean isUrgentWaiting = rounds.values().stream()
                .anyMatch(round ->
                        round.cause() != Cause.SHARE && !round.waiting().isEmpty());
        return isUrgentWaiting ? "More urgent moves come first." : null;
    }

    private void begin(Round round, List<Step> steps) {
        int places = now.settings().maxMoves() - reassignments.copying();
        int reorders = MAX_REORDERS;
        var coming = now.comingBytes();
        while (!round.waiting().isEmpty()) {
            boolean onlyReorders = round.waiting().peek().move().onlyReorders();
            if ((onlyReorders ? reorders : places) <= 0) {
                return;
            }
            var move = round.waiting().remove();
            if (now.allows(move) && reserveRoom(move, coming)) {
                steps.add(step(move.partition(), move.move().after(), move, move.reason()));
                places -= onlyReorders ? 0 : 1;
                reorders -= onlyReorders ? 1 : 0;
            }
        }
    }

    /** The plan may be hours old, so the free space is checked again. */
    private boolean reserveRoom(OwnMove move, Map<Integer, Long> coming) {
        long bytes = Math.max(0, disks.size(move.partition(), now.partition(move.partition())));
        int percent = now.settings().fillPercent(move.cause());
        var added = move.move().added();
        if (!added.stream().allMatch(id -> disks.hasRoom(id, coming.getOrDefault(id, 0L) + bytes, percent))) {
            return false;
        }
        added.forEach(id -> coming.merge(id, bytes, Long::sum));
        return true;
    }

    private Step step(TopicPartition name, List<Integer> target, OwnMove move, String reason) {
        var topicId = now.image().topics().byName(name.topic()).id();
        int epoch = now.partition(name).partitionEpoch();
        return new Step(name, new PlannedMove(topicId, name.partition(), epoch, target), move, reason);
    }

    /** Returns the brokers that are up and do not report their disks. Precondition: a decision was made. */
    List<Integer> silentBrokers() {
        return now.brokers(now::isSilent);
    }

    /** Describes the last decision and its outcome. */
    Status status() {
        var moves = List.copyOf(reassignments.own());
        int waiting = rounds.values().stream()
                .mapToInt(round -> round.waiting().size())
                .sum();
        if (areManyAway()) {
            var sentence = "Nothing is moved, because too many brokers are away: " + now.brokers(now::isMissed) + ".";
            return new Status(State.BLOCKED, sentence, moves, waiting);
        }
        if (!moves.isEmpty() || waiting > 0) {
            return new Status(State.MOVING, "Replicas are being moved.", moves, waiting);
        }
        for (var round : rounds.values()) {
            if (round.obstacle() != null && hasSettled(round.cause())) {
                return new Status(State.BLOCKED, "Cannot help " + round.obstacle(), moves, 0);
            }
        }
        var sentence = whyWaiting();
        return sentence == null
                ? new Status(State.IDLE, "There is nothing to move.", moves, 0)
                : new Status(State.WAITING, sentence, moves, 0);
    }

    private String whyWaiting() {
        var hindrance = hindrance(Cause.SHARE);
        if (hindrance != null) {
            return hindrance;
        }
        if (!hasSettled(Cause.SHARE)) {
            return "The last moves ended less than auto.balance.stable.ms ago.";
        }
        var needy = now.brokers(id -> now.isMissed(id) || now.isFilling(id));
        if (!needy.isEmpty()) {
            return "Brokers " + needy + " should lose replicas that may not be moved yet.";
        }
        var fresh = now.brokers(id -> now.isUp(id) && !now.isStable(id));
        if (!fresh.isEmpty()) {
            return "Brokers " + fresh + " get replicas when they have run for long enough.";
        }
        var spared = now.brokers(id -> now.isUp(id) && now.spared().contains(id));
        return spared.isEmpty() ? null : "Brokers " + spared + " get no share yet, because their disks were too full.";
    }
}
