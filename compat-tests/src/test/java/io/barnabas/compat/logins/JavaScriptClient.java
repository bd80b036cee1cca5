package io.barnabas.compat.logins;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

import io.barnabas.broker.text.Json;
import io.barnabas.compat.logins.Attempt.Login;
import io.barnabas.compat.programs.ChildProcess;
import io.barnabas.compat.programs.KafkaJs;

/** Runs {@code visits.js} with kafkajs. */
final class JavaScriptClient implements ClientLibrary {
    private static final Set<Login> KNOWN =
            Set.of(Login.NONE, Login.PLAIN, Login.SCRAM_256, Login.SCRAM_512, Login.BEARER_TOKEN);

    @Override
    public boolean supports(Attempt attempt) {
        return KNOWN.contains(attempt.login());
    }

    @Override
    public List<String> run(List<Visit> visits, Path folder) throws IOException, InterruptedException {
        var json = new StringBuilder();
        Json.write(visits.stream().map(JavaScriptClient::settings).toList(), json);
        var input = Files.writeString(folder.resolve("visits.json"), json);
        try (var process = ChildProcess.start(folder, "node", input, KafkaJs.command("visits.js"))) {
            process.succeed(Duration.ofMinutes(4));
        }
        return Files.readAllLines(folder.resolve("node.out"));
    }

    private static Map<String, Object> settings(Visit visit) {
        var attempt = visit.attempt();
        var settings = new HashMap<String, Object>();
        settings.put("address", visit.address());
        settings.put("twice", attempt.expected() == Attempt.Expected.ALICE_TWICE);
        if (attempt.trusts() != null) {
            var ssl = new HashMap<>(Map.of("ca", attempt.trusts().certificatePem()));
            if (attempt.certificate() != null) {
                ssl.put("key", attempt.certificate().keyPem());
                ssl.put("cert", attempt.certificate().chainPem());
            }
            settings.put("ssl", ssl);
        }
        if (attempt.login() != Login.NONE) {
            var mechanism = attempt.login().mechanism.toLowerCase(Locale.ROOT);
            settings.put(
                    "sasl", Map.of("mechanism", mechanism, "username", attempt.user(), "password", attempt.secret()));
        }
        return settings;
    }
}
