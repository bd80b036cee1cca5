package io.barnabas.harness.bugs;

import java.io.IOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Properties;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import org.junit.platform.engine.FilterResult;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.PostDiscoveryFilter;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;

/** The main class of a {@link TestJvm}. It runs test methods, and writes the failure of each to a file. */
public final class MethodRunner {
    private MethodRunner() {}

    /** Takes the file, and each test as {@code package.Class#method}. A test that passes gets an empty text. */
    public static void main(String[] args) throws IOException {
        var failures = new Properties();
        for (var test : List.of(args).subList(1, args.length)) {
            var parts = test.split("#", -1);
            var listener = new SummaryGeneratingListener();
            LauncherFactory.create()
                    .execute(
                            LauncherDiscoveryRequestBuilder.request()
                                    .selectors(DiscoverySelectors.selectClass(parts[0]))
                                    .filters(only(parts[1]))
                                    .build(),
                            listener);
            var summary = listener.getSummary();
            if (!summary.getFailures().isEmpty()) {
                failures.put(test, describe(summary.getFailures().get(0).getException()));
            } else if (summary.getTestsSucceededCount() > 0) {
                failures.put(test, "");
            }
            try (Writer out = Files.newBufferedWriter(Path.of(args[0]))) {
                failures.store(out, null);
            }
        }
        // A failed test may have left threads behind.
        System.exit(0);
    }

    /** A selector of a method would need the types of its parameters. */
    private static PostDiscoveryFilter only(String method) {
        return test -> FilterResult.includedIf(test.getSource().orElse(null) instanceof MethodSource source
                && source.getMethodName().equals(method));
    }

    private static String describe(Throwable failure) {
        return Stream.iterate(failure, cause -> cause != null, Throwable::getCause)
                .limit(10)
                .map(cause -> cause.toString().lines().findFirst().orElse(""))
                .collect(Collectors.joining("\n"));
    }
}
