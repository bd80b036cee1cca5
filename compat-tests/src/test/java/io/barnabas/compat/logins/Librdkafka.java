package io.barnabas.compat.logins;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

import io.barnabas.compat.logins.Attempt.Expected;
import io.barnabas.compat.logins.Attempt.Login;
import io.barnabas.compat.programs.ChildProcess;
import io.barnabas.compat.programs.Kcat;
import io.barnabas.storage.testing.Wait;

/** Debian's librdkafka, through kcat. It is older than 2.6.1, so its SCRAM repeats the nonce. */
record Librdkafka(Kdc kdc) implements ClientLibrary {
    /** This build makes only unsigned tokens, and cannot log in again. */
    private static final Set<Login> UNKNOWN =
            Set.of(Login.DELEGATION_TOKEN, Login.BEARER_TOKEN, Login.CLIENT_CREDENTIALS);

    private static final Duration PATIENCE = Duration.ofMinutes(1);
    private static final Pattern TOPIC = Pattern.compile("topic \"(.*)\" with");
    private static final Pattern LOGIN_ERROR =
            Pattern.compile("(SASL (?:authentication error|\\S+ mechanism).*?) \\(after");
    private static final Pattern TLS_ERROR = Pattern.compile("certificate verify failed|alert");

    static boolean hasKerberos() throws IOException {
        try (var folders = Files.list(Path.of("/usr/lib"))) {
            return folders.anyMatch(folder -> Files.exists(folder.resolve("sasl2/libgssapiv2.so")));
        }
    }

    @Override
    public boolean supports(Attempt attempt) {
        return !UNKNOWN.contains(attempt.login()) && attempt.expected() != Expected.ALICE_TWICE;
    }

    @Override
    public List<String> run(List<Visit> visits, Path folder) throws IOException, InterruptedException {
        var outcomes = new ArrayList<String>();
        for (var visit : visits) {
            var own = Files.createTempDirectory(folder, visit.attempt().name());
            var command = command(visit, own);
            outcomes.add(visit.attempt().expected().isFailure() ? firstError(command, own) : tour(command, own));
        }
        return outcomes;
    }

    private static String tour(List<String> kcat, Path folder) throws IOException, InterruptedException {
        var value = folder + "\n";
        output(kcat, folder, Files.writeString(folder.resolve("input"), value), "-P", "-t", SecuredBrokers.TOPIC);
        var read = output(kcat, folder, null, "-C", "-t", SecuredBrokers.TOPIC, "-o", "-1", "-c", "1");
        var topics = TOPIC.matcher(output(kcat, folder, null, "-L", "-m", "60")).results();
        return read.equals(value)
                ? "sees " + topics.map(found -> found.group(1)).sorted().toList()
                : "reads " + read;
    }

    private static String output(List<String> kcat, Path folder, Path input, String... arguments)
            throws IOException, InterruptedException {
        try (var process = start(kcat, folder, input, arguments)) {
            process.succeed(PATIENCE);
        }
        return Files.readString(folder.resolve("kcat.out"));
    }

    /** The library logs an error and tries again. */
    private static String firstError(List<String> kcat, Path folder) throws IOException {
        var log = folder.resolve("kcat.err");
        try (var process = start(kcat, folder, null, "-L", "-m", "60")) {
            Wait.until("kcat fails", PATIENCE.multipliedBy(2), () -> !process.isAlive() || errorIn(log) != null);
        }
        return errorIn(log) == null ? Files.readString(log) : errorIn(log);
    }

    private static String errorIn(Path log) throws IOException {
        var text = Files.readString(log);
        var login = LOGIN_ERROR.matcher(text);
        var tls = TLS_ERROR.matcher(text);
        if (login.find()) {
            return "login fails: " + login.group(1);
        }
        return tls.find() ? "TLS fails: " + tls.group() : null;
    }

    private static ChildProcess start(List<String> kcat, Path folder, Path input, String... arguments)
            throws IOException {
        var command = new ArrayList<>(kcat);
        command.addAll(List.of(arguments));
        return ChildProcess.start(folder, "kcat", input, command);
    }

    private List<String> command(Visit visit, Path folder) throws IOException {
        var attempt = visit.attempt();
        var settings = new ArrayList<>(List.of("security.protocol=" + attempt.protocol()));
        if (attempt.trusts() != null) {
            settings.add("ssl.ca.location="
                    + Files.writeString(folder.resolve("ca"), attempt.trusts().certificatePem()));
        }
        if (attempt.certificate() != null) {
            settings.add("ssl.key.pem=" + attempt.certificate().keyPem());
            settings.add("ssl.certificate.pem=" + attempt.certificate().chainPem());
        }
        if (attempt.login() != Login.NONE) {
            settings.add("sasl.mechanism=" + attempt.login().mechanism);
            settings.addAll(credentials(attempt));
        }
        var command = new ArrayList<>(List.of(
                "env",
                "KRB5_CONFIG=" + kdc.config(),
                "KRB5_CLIENT_KTNAME=" + kdc.keytab("alice"),
                "KRB5CCNAME=" + folder.resolve("tickets"),
                Kcat.PATH.toString(),
                "-b",
                visit.address()));
        settings.forEach(setting -> command.addAll(List.of("-X", setting)));
        return command;
    }

    private static List<String> credentials(Attempt attempt) {
        return switch (attempt.login()) {
            case UNSIGNED_TOKEN ->
                List.of(
                        "enable.sasl.oauthbearer.unsecure.jwt=true",
                        "sasl.oauthbearer.config=principal=" + attempt.user());
            // Without kinit, MIT's library gets a ticket with the client keytab by itself.
            case KERBEROS ->
                List.of("sasl.kerberos.service.name=" + attempt.secret(), "sasl.kerberos.min.time.before.relogin=0");
            default -> List.of("sasl.username=" + attempt.user(), "sasl.password=" + attempt.secret());
        };
    }
}
