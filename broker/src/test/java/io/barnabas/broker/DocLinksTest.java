package io.barnabas.broker;

import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Checks that every relative link in the Markdown files leads to a file, and its anchor to a heading. */
class DocLinksTest {
    private static final Path PROJECT = Path.of("..").toAbsolutePath().normalize();
    /** The links of the pages in assembly are relative to the distribution, and ScriptsIT follows them there. */
    private static final Set<String> SKIPPED = Set.of(".git", "target", "node_modules", "assembly");

    private static final Pattern CODE_BLOCK = Pattern.compile("(?ms)^ *```.*?^ *```");
    private static final Pattern CODE = Pattern.compile("`[^`\n]*`");
    private static final Pattern LINK = Pattern.compile("]\\((?![a-z]+:)([^)#]*)(?:#([^)]*))?\\)");
    private static final Pattern HEADING = Pattern.compile("(?m)^#+ (.*)$");

    @Test
    void allLinksResolve() throws IOException {
        var pages = pages();
        assertTrue(pages.contains(PROJECT.resolve("docs/operations.md")), pages.toString());
        var dead = new ArrayList<String>();
        for (var page : pages) {
            deadLinks(page).forEach(link -> dead.add(PROJECT.relativize(page) + ": " + link));
        }
        assertEquals(List.of(), dead);
    }

    @Test
    void missingFilesAndHeadingsAreFound(@TempDir Path directory) throws IOException {
        var page = Files.writeString(directory.resolve("a.md"), """
                # Kafka's `log.dirs` (KIP-113)
                [a](#kafkas-logdirs-kip-113) [b](a.md) [c](https://example.org/x.md) `[d](code.md)`
                [e](b.md) [f](a.md#comment)
                ```
                # comment
                ```
                """);
        assertEquals(List.of("](b.md)", "](a.md#comment)"), deadLinks(page));
    }

    private static List<String> deadLinks(Path page) throws IOException {
        var dead = new ArrayList<String>();
        var link = LINK.matcher(CODE.matcher(prose(page)).replaceAll(""));
        while (link.find()) {
            var target = link.group(1).isEmpty() ? page : page.resolveSibling(link.group(1));
            var anchor = link.group(2);
            if (!Files.exists(target) || (anchor != null && !anchors(target).contains(anchor))) {
                dead.add(link.group());
            }
        }
        return dead;
    }

    /** Returns the anchors that GitHub gives to the headings. */
    private static List<String> anchors(Path page) throws IOException {
        return HEADING.matcher(prose(page))
                .results()
                .map(heading -> heading.group(1)
                        .toLowerCase(Locale.ROOT)
                        .replaceAll("[^\\p{L}\\p{N}_ -]", "")
                        .replace(' ', '-'))
                .toList();
    }

    private static String prose(Path page) throws IOException {
        return CODE_BLOCK.matcher(Files.readString(page)).replaceAll("");
    }

    private static List<Path> pages() throws IOException {
        var pages = new ArrayList<Path>();
        Files.walkFileTree(PROJECT, new SimpleFileVisitor<>() {
            @Override
            public FileVisitResult preVisitDirectory(Path directory, BasicFileAttributes attributes) {
                return !directory.equals(PROJECT)
                                && SKIPPED.contains(directory.getFileName().toString())
                        ? FileVisitResult.SKIP_SUBTREE
                        : FileVisitResult.CONTINUE;
            }

            @Override
            public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
                if (file.toString().endsWith(".md")) {
                    pages.add(file);
                }
                return FileVisitResult.CONTINUE;
            }

            /** A broker may run in the source tree, and delete its files. */
            @Override
            public FileVisitResult visitFileFailed(Path file, IOException failure) {
                return FileVisitResult.CONTINUE;
            }
        });
        return pages;
    }
}
