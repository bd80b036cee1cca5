package io.barnabas.harness.bugs;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** A test method that a deliberate bug names. */
record NamedTest(TestModule module, String className, String method, Path source) {
    private static final List<String> MODULES =
            List.of("wire-protocol", "storage", "raft-metadata", "broker/client", "broker", "broker/tools");

    /** Finds tests by {@code Class#method}, without a package. */
    static final class Index {
        private final Map<String, NamedTest> classes = new HashMap<>();

        Index(Path root) throws IOException {
            for (var module : MODULES) {
                var sources = root.resolve(module).resolve("src/test/java");
                try (var files = Files.walk(sources)) {
                    files.filter(file -> file.toString().endsWith(".java")).forEach(file -> {
                        var name = sources.relativize(file)
                                .toString()
                                .replaceAll("\\.java$", "")
                                .replaceAll("[/\\\\]", ".");
                        classes.put(simple(name), new NamedTest(new TestModule(root.resolve(module)), name, "", file));
                    });
                }
            }
        }

        NamedTest find(String selector) throws IOException {
            var parts = selector.split("#", -1);
            var found = classes.get(parts[0]);
            if (parts.length != 2
                    || found == null
                    || !Files.readString(found.source).contains(" " + parts[1] + "(")) {
                throw new IOException("There is no test " + selector + " in " + MODULES + ".");
            }
            return new NamedTest(found.module, found.className, parts[1], found.source);
        }
    }

    private static String simple(String className) {
        return className.substring(className.lastIndexOf('.') + 1);
    }

    @Override
    public String toString() {
        return simple(className) + "#" + method;
    }
}
