package io.barnabas.broker.controlplane.quorum;

import java.io.IOException;

import io.barnabas.broker.config.BrokerConfig;
import io.barnabas.broker.security.token.TokenSecret;
import io.barnabas.metadata.MetadataNode;
import io.barnabas.storage.runtime.Clock;

/** Prepares what a voter needs for users and delegation tokens before it starts. */
final class VoterSecurity {
    private VoterSecurity() {}

    /** Returns the node. */
    static MetadataNode prepare(MetadataNode node, BrokerConfig config) throws IOException {
        var folders = new MetadataFolders(config.metadataLogDir());
        new KafkaSecrets(folders).restrict();
        var users = InitialUsers.users(InitialUsers.read(config));
        if (!folders.isOursInUse()) {
            // The quorum may form only after a restart, when our folder is in use and Kafka's files no longer count.
            InitialUsers.write(config, users);
        }
        node.controller().beginWith(users);
        if (TokenSecret.of(config) != null) {
            node.controller()
                    .sweepTokens(config.longValue("delegation.token.expiry.check.interval.ms"), Clock.SYSTEM::nowMs);
        }
        return node;
    }
}
