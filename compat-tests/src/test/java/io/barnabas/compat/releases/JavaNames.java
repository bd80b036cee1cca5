package io.barnabas.compat.releases;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.TreeSet;
import java.util.spi.ToolProvider;
import java.util.stream.Stream;

/** Finds the public classes of {@code broker/junit} and their members, as {@code javap} prints them. */
final class JavaNames {
    private JavaNames() {}

    static Set<String> of(Build build) throws IOException {
        var names = new TreeSet<String>();
        if (!Files.isDirectory(build.junitClasses())) {
            return names;
        }
        String type = null;
        for (var line : javap(build.junitClasses()).lines().toList()) {
            if (line.endsWith("{")) {
                type = line.startsWith("public ") ? addType(line, names) : null;
            } else if (type != null && line.endsWith(";")) {
                names.add("java " + type + ": " + line.strip().replaceAll(";$", ""));
            }
        }
        return names;
    }

    /** Each supertype is a name of its own, because a class may get more of them. */
    private static String addType(String declaration, Set<String> names) {
        var parts = declaration.replaceFirst(".*?(class|interface) ", "").split(" extends | implements |, ?| \\{");
        names.add("java " + parts[0]);
        Stream.of(parts).skip(1).forEach(supertype -> names.add("java " + parts[0] + ": is a " + supertype));
        return parts[0];
    }

    private static String javap(Path classes) throws IOException {
        // Classes in the packages below are public only for the class loader of the broker.
        try (var files = Files.list(classes.resolve("io/barnabas/junit"))) {
            var arguments = Stream.concat(
                    Stream.of("-protected"), files.map(Path::toString).filter(file -> file.endsWith(".class")));
            var text = new StringWriter();
            var out = new PrintWriter(text, true);
            if (ToolProvider.findFirst("javap").orElseThrow().run(out, out, arguments.toArray(String[]::new)) != 0) {
                throw new IOException(text.toString());
            }
            return text.toString();
        }
    }
}
