package io.barnabas.harness;

import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.support.descriptor.ClassSource;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.TestPlan;

import static java.nio.charset.StandardCharsets.UTF_8;

/**
 * Maven writes the output of the tests to files, and prints only totals. This prints each failure at once, and a line for
 * each class that takes long. It keeps the seconds of all classes beside Maven's reports.
 */
public final class TestReporter implements TestExecutionListener {
    private static final double SECONDS_WORTH_A_LINE = 10;
    /** When a broker does not start, hundreds of tests of a class fail for the same reason. */
    private static final int FAILURES_OF_A_CLASS = 5;

    private static final List<String> DEFAULT_OPTIONS = List.of("-Dkafka.answers=replay", "-Dtest.size=full");

    /** Not System.err, which Maven has redirected. */
    private final PrintStream console = new PrintStream(new FileOutputStream(FileDescriptor.err), true, UTF_8);

    private final Path reports =
            Path.of(System.getProperty("test.reports", "target")).toAbsolutePath();
    private TestPlan plan;
    private ClassClock began;
    private int failures;

    @Override
    public void testPlanExecutionStarted(TestPlan started) {
        plan = started;
    }

    @Override
    public void executionStarted(TestIdentifier test) {
        if (topLevelClass(test).isPresent()) {
            began = ClassClock.now();
            failures = 0;
        }
    }

    @Override
    public void executionFinished(TestIdentifier test, TestExecutionResult result) {
        if (result.getStatus() == TestExecutionResult.Status.FAILED && failures++ < FAILURES_OF_A_CLASS) {
            result.getThrowable().ifPresent(failure -> report(test, failure));
        }
        topLevelClass(test).ifPresent(this::endClass);
    }

    private static Optional<String> topLevelClass(TestIdentifier test) {
        return test.getSource().orElse(null) instanceof ClassSource source
                        && !source.getClassName().contains("$")
                ? Optional.of(source.getClassName())
                : Optional.empty();
    }

    private void report(TestIdentifier test, Throwable failure) {
        var ancestors = Stream.iterate(
                        test, each -> each != null, each -> plan.getParent(each).orElse(null))
                .toList();
        var className = ancestors.stream()
                .flatMap(each -> topLevelClass(each).stream())
                .findFirst()
                .orElse(test.getDisplayName());
        var selector = TestNames.simple(className)
                + (test.getSource().orElse(null) instanceof MethodSource method
                                && method.getClassName().equals(className)
                        ? "#" + method.getMethodName()
                        : "");
        var logs = new ArrayList<>(List.of(reports.resolve(className + "-output.txt")));
        logs.addAll(TestProcesses.logs());
        var title = TestNames.simple(className) + ": " + test.getDisplayName();
        System.out.println("FAILED " + title);
        failure.printStackTrace(System.out);
        console.println(new FailureReport(title, selector, failure, logs, options()).text());
    }

    private static List<String> options() {
        return Stream.of("draw", "kafka.answers", TestSize.PROPERTY)
                .filter(name -> System.getProperty(name) != null)
                .map(name -> "-D" + name + "=" + System.getProperty(name))
                .filter(option -> !DEFAULT_OPTIONS.contains(option))
                .toList();
    }

    private void endClass(String className) {
        TestProcesses.endAll();
        var took = ClassClock.now().since(began);
        var name = TestNames.simple(className);
        if (took.seconds() >= SECONDS_WORTH_A_LINE) {
            console.printf(Locale.ROOT, "%4.0f s %s%n", took.seconds(), name);
        }
        try {
            Files.writeString(
                    Files.createDirectories(reports).resolve(className + ".seconds"),
                    String.format(Locale.ROOT, "%.1f\t%.1f\t%s%n", took.seconds(), took.cpuSeconds(), name));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
