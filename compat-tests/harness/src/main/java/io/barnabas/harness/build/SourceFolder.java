package io.barnabas.harness.build;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** The main sources or the test sources of a module. */
record SourceFolder(Path module, boolean isOfTests) {
    Path sources() {
        return module.resolve(isOfTests ? "src/test/java" : "src/main/java");
    }

    List<JavaSource> list() throws IOException {
        return files(sources(), ".java").stream()
                .map(file -> sourceOf(sources().relativize(file)))
                .toList();
    }

    /** The class files, by the source that they were compiled from. */
    Map<JavaSource, List<Path>> classFiles() throws IOException {
        var classes = module.resolve(isOfTests ? "target/test-classes" : "target/classes");
        return files(classes, ".class").stream()
                .collect(Collectors.groupingBy(file -> sourceOf(classes.relativize(file))));
    }

    private JavaSource sourceOf(Path file) {
        var name = file.getFileName().toString();
        int nested = name.indexOf('$');
        return new JavaSource(this, file.resolveSibling(name.substring(0, nested > 0 ? nested : name.indexOf('.'))));
    }

    private static List<Path> files(Path folder, String ending) throws IOException {
        if (!Files.isDirectory(folder)) {
            return List.of();
        }
        try (var found = Files.walk(folder)) {
            return found.filter(file -> file.toString().endsWith(ending)).toList();
        }
    }
}
