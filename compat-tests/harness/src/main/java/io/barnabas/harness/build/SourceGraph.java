package io.barnabas.harness.build;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Which Java files name which. A file can only depend on those that it names, or that these name in turn. The text
 * decides, so a comment adds a dependency that the compiler does not have, but none is missed.
 */
final class SourceGraph {
    private final Map<JavaSource, Set<JavaSource>> users = new HashMap<>();

    SourceGraph(Collection<JavaSource> sources) throws IOException {
        var byName = sources.stream().collect(Collectors.groupingBy(JavaSource::simpleName));
        for (var user : sources) {
            var text = user.text();
            var previous = "";
            for (var word : words(text)) {
                for (var named : byName.getOrDefault(word, List.of())) {
                    if (canSee(user, text, previous, named)) {
                        users.computeIfAbsent(named, key -> new HashSet<>()).add(user);
                    }
                }
                previous = word;
            }
        }
    }

    /** Whether a simple name can stand for this source. Many packages have a class of the same name. */
    private static boolean canSee(JavaSource user, String text, String wordBefore, JavaSource named) {
        var qualifier = named.lastWordOfPackage();
        return (user.folder().isOfTests() || !named.folder().isOfTests())
                && (named.isInPackageOf(user) || wordBefore.equals(qualifier) || text.contains(qualifier + ".*"));
    }

    private static List<String> words(String text) {
        var words = new ArrayList<String>();
        int start = 0;
        for (int at = 0; at <= text.length(); at++) {
            if (at == text.length() || !Character.isJavaIdentifierPart(text.charAt(at))) {
                if (at > start) {
                    words.add(text.substring(start, at));
                }
                start = at + 1;
            }
        }
        return words;
    }

    /** Adds a source and all that depend on it to a set, and returns those that were not in it. */
    List<JavaSource> addWithDependents(JavaSource source, Set<JavaSource> seen) {
        var added = new ArrayList<JavaSource>();
        var open = new ArrayDeque<>(List.of(source));
        while (!open.isEmpty()) {
            var next = open.remove();
            if (seen.add(next)) {
                added.add(next);
                open.addAll(users.getOrDefault(next, Set.of()));
            }
        }
        return added;
    }
}
