package io.barnabas.metadata.controller.security;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Function;

import io.barnabas.metadata.controller.decision.ChangeNote;
import io.barnabas.metadata.controller.decision.Decision;
import io.barnabas.metadata.controller.decision.Refusal;
import io.barnabas.metadata.controller.limits.SecurityLimits;
import io.barnabas.metadata.controller.limits.SettingsRoom;
import io.barnabas.metadata.image.HeapWeight;
import io.barnabas.metadata.image.MetadataImage;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.message.AlterUserScramCredentialsRequest;
import io.barnabas.protocol.message.AlterUserScramCredentialsRequest.ScramCredentialDeletion;
import io.barnabas.protocol.message.AlterUserScramCredentialsRequest.ScramCredentialUpsertion;
import io.barnabas.protocol.message.AlterUserScramCredentialsResponse;
import io.barnabas.protocol.message.AlterUserScramCredentialsResponse.AlterUserScramCredentialsResult;
import io.barnabas.protocol.metadata.RemoveUserScramCredentialRecord;
import io.barnabas.protocol.metadata.UserScramCredentialRecord;
import io.barnabas.protocol.wire.ApiMessage;

/** Decides one AlterUserScramCredentials request. As in Kafka, it may change only one credential of each user. */
public final class ScramDecider {
    /** The message of a success that has changed nothing. Nodes of other releases compare it, so it must stay. */
    public static final String UNCHANGED = "The user has this credential already.";

    private static final Map<Byte, String> MECHANISMS = Map.of((byte) 1, "SCRAM-SHA-256", (byte) 2, "SCRAM-SHA-512");
    private static final int MIN_ITERATIONS = 4_096;
    private static final int MAX_ITERATIONS = 16_384;

    private static final Refusal ACCEPTED = new Refusal(ErrorCode.NONE, null);
    private static final Refusal TWICE =
            new Refusal(ErrorCode.DUPLICATE_RESOURCE, "A user credential cannot be altered twice in the same request");

    private final MetadataImage image;
    private final Map<String, Refusal> outcomes = new LinkedHashMap<>();

    private ScramDecider(MetadataImage image) {
        this.image = image;
    }

    /**
     * Decides the request.
     *
     * @param keys derives the keys that are stored from a salted password
     */
    public static Decision<AlterUserScramCredentialsResponse> alter(
            MetadataImage image,
            AlterUserScramCredentialsRequest request,
            String requester,
            Function<ScramCredentialUpsertion, UserScramCredentialRecord> keys,
            SettingsRoom room) {
        var decider = new ScramDecider(image);
        decider.check(request);
        var records = new ArrayList<ApiMessage>();
        var note = new ChangeNote(requester);
        for (var deletion : request.deletions()) {
            if (decider.accepts(deletion.name())) {
                records.add(new RemoveUserScramCredentialRecord()
                        .name(deletion.name())
                        .mechanism(deletion.mechanism()));
                note.add("removed " + credential(deletion.name(), deletion.mechanism()));
            }
        }
        for (var upsertion : request.upsertions()) {
            if (!decider.accepts(upsertion.name())) {
                continue;
            }
            var record = keys.apply(upsertion);
            var old = image.scram().credential(upsertion.name(), upsertion.mechanism());
            var full = room.addOfCluster(HeapWeight.of(record) - (old == null ? 0 : HeapWeight.of(old)));
            if (full != null) {
                decider.outcomes.put(upsertion.name(), full);
                continue;
            }
            // Also if it is the same: only a commit proves that no newer controller has stored another.
            records.add(record);
            if (record.equals(old)) {
                decider.outcomes.put(upsertion.name(), new Refusal(ErrorCode.NONE, UNCHANGED));
            } else {
                note.add("set " + credential(upsertion.name(), upsertion.mechanism()));
            }
        }
        return new Decision<>(records, decider.response(), note.line());
    }

    private static String credential(String user, byte mechanism) {
        return "the " + MECHANISMS.get(mechanism) + " password of the user " + user;
    }

    private void check(AlterUserScramCredentialsRequest request) {
        request.deletions().forEach(deletion -> note(deletion.name(), outcome(deletion)));
        request.upsertions().forEach(upsertion -> note(upsertion.name(), outcome(upsertion)));
        var users = image.scram().users();
        var accepted = outcomes.keySet().stream().filter(this::accepts).toList();
        var added = accepted.stream().filter(user -> !users.contains(user)).toList();
        if (accepted.size() > Decision.MAX_RECORDS) {
            accepted.forEach(user -> outcomes.put(user, SecurityLimits.TOO_MANY_CHANGES));
        } else if (users.size() + added.size() > SecurityLimits.MAX_USERS) {
            added.forEach(user -> outcomes.put(user, SecurityLimits.full(SecurityLimits.MAX_USERS, "SCRAM users")));
        }
    }

    /** The first error of a user stands. */
    private void note(String user, Refusal outcome) {
        outcomes.merge(user, outcome, (earlier, later) -> earlier.equals(ACCEPTED) ? TWICE : earlier);
    }

    private boolean accepts(String user) {
        return outcomes.get(user).equals(ACCEPTED);
    }

    private Refusal outcome(ScramCredentialDeletion deletion) {
        var common = outcome(deletion.name(), deletion.mechanism());
        return common.equals(ACCEPTED) && image.scram().credential(deletion.name(), deletion.mechanism()) == null
                ? new Refusal(ErrorCode.RESOURCE_NOT_FOUND, "Attempt to delete a user credential that does not exist")
                : common;
    }

    private Refusal outcome(ScramCredentialUpsertion upsertion) {
        var common = outcome(upsertion.name(), upsertion.mechanism());
        if (!common.equals(ACCEPTED)) {
            return common;
        } else if (upsertion.iterations() < MIN_ITERATIONS) {
            return unacceptable("Too few iterations");
        } else if (upsertion.iterations() > MAX_ITERATIONS) {
            return unacceptable("Too many iterations");
        } else if (SecurityLimits.isTooLong(upsertion.name())) {
            return unacceptable(SecurityLimits.tooLong("A user name"));
        } else if (upsertion.saltedPassword().length == 0) {
            return unacceptable("The salted password must not be empty.");
        } else if (Math.max(upsertion.salt().length, upsertion.saltedPassword().length) > SecurityLimits.MAX_LENGTH) {
            return unacceptable(
                    "The salt and the salted password each may have at most " + SecurityLimits.MAX_LENGTH + " bytes.");
        }
        return ACCEPTED;
    }

    private Refusal outcome(String user, byte mechanism) {
        if (!image.features().storesScramCredentials()) {
            return new Refusal(ErrorCode.UNSUPPORTED_VERSION, "The current metadata.version does not support SCRAM");
        } else if (user.isEmpty()) {
            return unacceptable("Username must not be empty");
        }
        return MECHANISMS.containsKey(mechanism)
                ? ACCEPTED
                : new Refusal(ErrorCode.UNSUPPORTED_SASL_MECHANISM, "Unknown SCRAM mechanism");
    }

    private static Refusal unacceptable(String reason) {
        return new Refusal(ErrorCode.UNACCEPTABLE_CREDENTIAL, reason);
    }

    private AlterUserScramCredentialsResponse response() {
        var response = new AlterUserScramCredentialsResponse();
        outcomes.forEach((user, outcome) -> response.results()
                .add(new AlterUserScramCredentialsResult()
                        .user(user)
                        .errorCode(outcome.error().code())
                        .errorMessage(outcome.message())));
        return response;
    }
}
