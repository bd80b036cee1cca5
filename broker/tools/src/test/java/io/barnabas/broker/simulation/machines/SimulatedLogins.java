package io.barnabas.broker.simulation.machines;

import java.io.IOException;

import io.barnabas.broker.client.security.ClientMechanism;
import io.barnabas.broker.client.security.ScramAlgorithm;
import io.barnabas.broker.security.sasl.mechanism.ScramServer;
import io.barnabas.broker.security.sasl.mechanism.ServerMechanism;

/** Runs SCRAM against a node's real mechanism and metadata, because the simulated listeners offer no SASL. */
public final class SimulatedLogins {
    private SimulatedLogins() {}

    public static boolean succeeds(SimulatedNode node, ClientMechanism login) {
        var scram = ScramAlgorithm.named(login.name()).orElseThrow();
        var server = new ScramServer(
                        scram,
                        node::image,
                        /* tokenSecret= */ null,
                        node.process().clock(),
                        ScramAlgorithm::newSalt)
                .begin();
        try {
            var client = login.begin("broker");
            var token = client.respond(new byte[0]);
            while (token != null) {
                var step = server.accept(token);
                if (!(step instanceof ServerMechanism.Challenge challenge)) {
                    return step instanceof ServerMechanism.Success;
                }
                var bytes = new byte[challenge.bytes().remaining()];
                challenge.bytes().get(bytes);
                token = client.respond(bytes);
            }
            return true;
        } catch (IOException e) {
            return false;
        }
    }
}
