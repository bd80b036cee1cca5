package io.barnabas.harness.bugs;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

import io.barnabas.harness.TestProcesses;

/**
 * A patch in {@code compat-tests/bugs} that puts one bug into the product.
 *
 * @param name its folder and its file, without the ending
 * @param tests each must fail with the bug, and is written as {@code Class#method}
 * @param sources the files that it changes, from the root of the project
 */
public record DeliberateBug(String name, Path patch, List<String> tests, List<String> sources) {
    private static final String ENDING = ".patch";

    /** Returns all bugs of the project in this folder, sorted by name. */
    public static List<DeliberateBug> all(Path root) throws IOException {
        var folder = root.resolve("compat-tests/bugs");
        var bugs = new ArrayList<DeliberateBug>();
        try (var files = Files.walk(folder)) {
            for (var file : files.filter(each -> each.toString().endsWith(ENDING))
                    .sorted()
                    .toList()) {
                var name = folder.relativize(file).toString().replace('\\', '/');
                bugs.add(read(name.substring(0, name.length() - ENDING.length()), file));
            }
        }
        return bugs;
    }

    static DeliberateBug read(String name, Path patch) throws IOException {
        var lines = Files.readAllLines(patch);
        var bug = new DeliberateBug(name, patch.toAbsolutePath(), after("Test: ", lines), after("+++ b/", lines));
        if (after("Bug: ", lines).size() != 1 || bug.tests.isEmpty() || bug.sources.isEmpty()) {
            throw new IOException(name + " needs one line \"Bug: \", a line \"Test: \" and a diff.");
        }
        if (!bug.sources.stream().allMatch(source -> source.matches(".*/src/main/java/.*\\.java"))) {
            throw new IOException(name + " changes a file that is no Java source of the product.");
        }
        return bug;
    }

    private static List<String> after(String prefix, List<String> lines) {
        return lines.stream()
                .filter(line -> line.startsWith(prefix))
                .map(line -> line.substring(prefix.length()).strip())
                .toList();
    }

    /** Copies the sources of this bug from the project into an empty folder, and patches them there. */
    public void applyToCopy(Path root, Path copy) throws IOException {
        for (var source : sources) {
            Files.createDirectories(copy.resolve(source).getParent());
            Files.copy(root.resolve(source), copy.resolve(source));
        }
        var git = new ProcessBuilder("git", "apply", patch.toString()).directory(copy.toFile());
        // Within a repository, git would skip the files without an error.
        git.environment()
                .put("GIT_CEILING_DIRECTORIES", copy.toRealPath().getParent().toString());
        var exit = TestProcesses.run(git);
        if (exit.code() != 0) {
            throw new IOException(name + " no longer applies: " + exit.text().strip());
        }
    }
}
