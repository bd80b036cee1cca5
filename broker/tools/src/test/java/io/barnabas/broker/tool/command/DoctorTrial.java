package io.barnabas.broker.tool.command;

import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.PrintStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import io.barnabas.broker.client.ClientPlatform;
import io.barnabas.broker.client.doctor.FindingKind;
import io.barnabas.broker.tool.terminal.Streams;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Runs {@code barnabas doctor}, and the remedies exactly as it prints them. */
final class DoctorTrial {
    private static final String COMMAND = "    barnabas ";
    private static final Pattern WORD = Pattern.compile("(?:'[^']*'|\"'\"|[^ '\"]+)+");
    private static final Pattern QUOTED = Pattern.compile("'([^']*)'|\"(')\"");

    private final Supplier<String> servers;
    private final List<String> options;
    private ClientPlatform platform = ClientPlatform.SYSTEM;

    /** The paragraph of one finding. */
    record Seen(String text) {
        /** Its commands, without "barnabas". */
        List<String> commands() {
            return text.lines()
                    .filter(line -> line.startsWith(COMMAND))
                    .map(line -> line.substring(COMMAND.length()))
                    .toList();
        }
    }

    /** @param options further ones, such as a client file */
    DoctorTrial(Supplier<String> servers, String... options) {
        this.servers = servers;
        this.options = List.of(options);
    }

    /** A doctor whose clock is ahead, for trouble that counts only when it lasts. */
    DoctorTrial later(Duration ahead) {
        return on(new ClockAheadPlatform(ahead));
    }

    DoctorTrial on(ClientPlatform other) {
        var trial = new DoctorTrial(servers, options.toArray(String[]::new));
        trial.platform = other;
        return trial;
    }

    Running.Answer examine(String... more) {
        return run(
                platform,
                Stream.of(List.of("doctor", "--server", servers.get()), options, List.of(more))
                        .flatMap(List::stream)
                        .toList());
    }

    /** Waits for a finding whose paragraph contains all of these texts. */
    Seen awaitFinding(FindingKind kind, String... texts) {
        var answer = awaitReport(report -> find(report, kind, texts).isPresent());
        assertEquals(2, answer.code(), answer::toString);
        return find(answer, kind, texts).orElseThrow();
    }

    void awaitGone(FindingKind kind) {
        awaitReport(report -> report.code() != 1 && find(report, kind).isEmpty());
    }

    /** A doctor whose clock is ahead rightly reports that, but nothing else. */
    void awaitQuiet() {
        var answer = awaitReport(report -> report.code() == 0 || hasOnlyItsOwnClock(report));
        assertTrue(
                hasOnlyItsOwnClock(answer) || answer.out().matches("No problems found in cluster .*\\)\\.\n"),
                answer::toString);
    }

    private boolean hasOnlyItsOwnClock(Running.Answer report) {
        return !platform.equals(ClientPlatform.SYSTEM)
                && find(report, FindingKind.CLOCK_WRONG).isPresent()
                && report.out().contains("\n1 problem found");
    }

    /** Runs the first command of a finding, which must succeed. */
    Running.Answer apply(Seen finding, String... more) {
        assertFalse(finding.commands().isEmpty(), finding::text);
        return apply(finding.commands().get(0), more);
    }

    Running.Answer apply(String command, String... more) {
        var words = new ArrayList<>(WORD.matcher(command)
                .results()
                .map(word -> QUOTED.matcher(word.group()).replaceAll("$1$2"))
                .toList());
        words.addAll(words.contains("--") ? words.indexOf("--") : words.size(), List.of(more));
        var answer = run(words);
        assertEquals(0, answer.code(), () -> command + ": " + answer);
        return answer;
    }

    static Optional<Seen> find(Running.Answer report, FindingKind kind, String... texts) {
        return Stream.of(report.out().split("\n\n"))
                .filter(text -> text.matches("(?s)[A-Z]+ " + kind.id() + ": .*"))
                .filter(text -> Stream.of(texts).allMatch(text::contains))
                .map(Seen::new)
                .findFirst();
    }

    Running.Answer awaitReport(Predicate<Running.Answer> condition) {
        return await().atMost(Running.PATIENCE).until(this::examine, condition);
    }

    static Running.Answer run(List<String> words) {
        return run(ClientPlatform.SYSTEM, words);
    }

    private static Running.Answer run(ClientPlatform platform, List<String> words) {
        var printed = new ByteArrayOutputStream();
        var errors = new ByteArrayOutputStream();
        var out = new PrintStream(printed, true, UTF_8);
        var err = new PrintStream(errors, true, UTF_8);
        int code = Commands.run(words, new Streams(InputStream.nullInputStream(), out, err, false), platform);
        return new Running.Answer(code, printed.toString(UTF_8), errors.toString(UTF_8));
    }
}
