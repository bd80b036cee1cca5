package io.barnabas.broker.controlplane.quorum;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

import io.barnabas.broker.client.security.ScramAlgorithm;
import io.barnabas.broker.config.BrokerConfig;
import io.barnabas.broker.testing.ScramLogin;
import io.barnabas.metadata.image.MetadataChange;
import io.barnabas.metadata.image.MetadataImage;
import io.barnabas.protocol.Uuid;
import io.barnabas.protocol.metadata.UserScramCredentialRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.junit.jupiter.api.Assertions.assertEquals;

class QuorumUsersTest {
    private final List<MetadataChange> passedOn = new ArrayList<>();

    @TempDir
    Path dir;

    @Test
    void aSingleVoterTakesNoFormerPasswordWhileItReplaysItsLog() {
        var users = start("1@localhost:9093");
        var former = MetadataChange.of(MetadataImage.EMPTY, List.of(password("former")), 1);
        var current = MetadataChange.of(former.after(), List.of(password("current")), 2);
        users.apply(former);
        users.apply(current);
        assertEquals(List.of(), passedOn);

        // It may have got more voters, and then needs their logins in order to load.
        users.started();
        assertEquals(List.of(current), passedOn);
        var next = MetadataChange.of(current.after(), List.of(password("next")), 3);
        users.apply(next);
        users.loaded();
        assertEquals(List.of(current, next), passedOn);
    }

    @Test
    void theKeyOfTheSaltsOfUnknownNamesOutlastsARestart() {
        var voters = "1@localhost:9093,2@localhost:9094";
        var users = start(voters);
        users.loaded();
        var first = MetadataChange.of(MetadataImage.EMPTY, List.of(password("pencil")), 1);
        var second = MetadataChange.of(first.after(), first.after().history().begin(new Uuid(1, 2)), 2);
        users.apply(first);
        users.apply(second);

        start(voters);
        var ofFile = passedOn.get(passedOn.size() - 1).after();
        assertEquals(second.after().scram(), ofFile.scram());
        assertEquals(second.after().history().oldestEra(), ofFile.history().oldestEra());
    }

    private QuorumUsers start(String voters) {
        var config = BrokerConfig.of(Map.of(
                "process.roles", "controller",
                "node.id", "1",
                "log.dirs", dir.toString(),
                "controller.quorum.voters", voters,
                "controller.listener.names", "CONTROLLER",
                "listeners", "CONTROLLER://localhost:9093"));
        return new QuorumUsers(config, passedOn::add);
    }

    private static UserScramCredentialRecord password(String text) {
        return new ScramLogin(ScramAlgorithm.SHA_256, "alice", text).record(new byte[1], ScramAlgorithm.MIN_ITERATIONS);
    }
}
