package io.barnabas.harness.build;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Prepares the build of {@code bin/test}, in which Maven compiles only the sources without a current class. This
 * package needs only the JDK, because it runs before Maven.
 */
public final class PartialBuild {
    /** Activates the profile in {@code pom.xml} that makes the next ordinary build compile the whole module. */
    static final String MARKER = "target/compiled-in-part";

    private static final Pattern MODULE = Pattern.compile("<module>(.+)</module>");
    /** How tests find the distribution, and the other files that only a packaging build renews. */
    private static final Pattern PACKAGED_FILES = Pattern.compile("(\\.\\.|broker|junit)(/|\", \")target\\b");

    /** The messages are generated from all of this, so no name tells which classes depend on a file here. */
    private static final List<String> INPUTS_OF_MESSAGES =
            List.of("wire-protocol/src/main", "wire-protocol/generator/src/main");

    private final Path root;
    private final List<Path> modules;
    private final Set<JavaSource> sources = new HashSet<>();
    private final Map<JavaSource, List<Path>> classFiles = new HashMap<>();
    private final SourceGraph graph;

    PartialBuild(Path root) throws IOException {
        this.root = root;
        modules = MODULE.matcher(Files.readString(root.resolve("pom.xml")))
                .results()
                .map(module -> root.resolve(module.group(1)))
                .toList();
        for (var module : modules) {
            for (var folder : List.of(new SourceFolder(module, false), new SourceFolder(module, true))) {
                // Maven always compiles the module with the messages as a whole.
                if (!folder.sources().startsWith(root.resolve(INPUTS_OF_MESSAGES.get(0)))) {
                    sources.addAll(folder.list());
                    classFiles.putAll(folder.classFiles());
                }
            }
        }
        sources.addAll(classFiles.keySet());
        graph = new SourceGraph(sources);
    }

    /** Takes the names of test classes, and prints whether one of them needs the distribution. */
    public static void main(String[] args) throws IOException {
        var build = new PartialBuild(Path.of("").toAbsolutePath());
        build.deleteStaleClasses();
        System.out.println(build.needsDistribution(List.of(args)));
    }

    /** Deletes each class that is older than its source, or than declarations that it depends on, in all modules. */
    void deleteStaleClasses() throws IOException {
        var history = new DeclarationHistory(root);
        var changes = new ArrayList<Map.Entry<JavaSource, Instant>>();
        for (var source : sources) {
            changes.add(Map.entry(source, history.lastChange(source, classFilesOf(source))));
        }
        history.save();
        // Each source is then reached first from the newest change that it depends on.
        changes.sort(Collections.reverseOrder(Map.Entry.comparingByValue()));
        var changeForAll = newestChangeForAll();
        var seen = new HashSet<JavaSource>();
        for (var change : changes) {
            for (var source : graph.addWithDependents(change.getKey(), seen)) {
                deleteIfOlder(source, Collections.max(List.of(source.edited(), change.getValue(), changeForAll)));
            }
        }
    }

    private List<Path> classFilesOf(JavaSource source) {
        return classFiles.getOrDefault(source, List.of());
    }

    private void deleteIfOlder(JavaSource source, Instant time) throws IOException {
        var files = classFilesOf(source);
        if (files.isEmpty() || isAnyOlder(files, time)) {
            mark(source.folder().module());
            for (var file : files) {
                Files.delete(file);
            }
        }
    }

    private Instant newestChangeForAll() throws IOException {
        var paths = new ArrayList<>(List.of(root.resolve("pom.xml")));
        modules.forEach(module -> paths.add(module.resolve("pom.xml")));
        for (var inputs : INPUTS_OF_MESSAGES) {
            // With the folders, whose times show a removal.
            try (var found = Files.walk(root.resolve(inputs))) {
                found.forEach(paths::add);
            }
        }
        var times = new ArrayList<Instant>();
        for (var path : paths) {
            times.add(timeOf(path));
        }
        return Collections.max(times);
    }

    private static boolean isAnyOlder(List<Path> files, Instant time) throws IOException {
        for (var file : files) {
            if (timeOf(file).isBefore(time)) {
                return true;
            }
        }
        return false;
    }

    private static void mark(Path module) throws IOException {
        var marker = module.resolve(MARKER);
        if (!Files.exists(marker)) {
            Files.createDirectories(marker.getParent());
            Files.writeString(marker, "");
        }
    }

    static Instant timeOf(Path path) throws IOException {
        return Files.getLastModifiedTime(path).toInstant();
    }

    /** Whether one of these test classes depends on a file with a path to the distribution. */
    boolean needsDistribution(List<String> testClasses) throws IOException {
        var needing = new HashSet<JavaSource>();
        for (var source : sources) {
            if (source.folder().isOfTests() && hasPathToDistribution(source.text())) {
                graph.addWithDependents(source, needing);
            }
        }
        return needing.stream().map(JavaSource::simpleName).anyMatch(testClasses::contains);
    }

    private static boolean hasPathToDistribution(String text) {
        return text.contains("target") && PACKAGED_FILES.matcher(text).find();
    }
}
