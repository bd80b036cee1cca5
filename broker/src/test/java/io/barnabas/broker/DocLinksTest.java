package io.barnabas.broker;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

import io.barnabas.broker.testing.ManualLinks;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Checks that the links of the Markdown files, and the paths in messages, lead to a file and its heading. */
class DocLinksTest {
    private static final Path PROJECT = Path.of("..").toAbsolutePath().normalize();
    private static final Pattern PRODUCT = Pattern.compile("(bin|config|.*/src/main)/.*");

    /** What the READMEs, messages and alerts of releases name in docs. */
    private static final String RELEASED = """
            CHANGELOG.md CONTRIBUTING.md SECURITY.md adopt.md architecture.md auto-balance.md cluster.md
            compatibility.md configuration.md disks.md full-disk.md images/web-page.png known-faults.md kubernetes.md
            metrics.md metrics.md#metrics-of-clients migration.md operations.md performance.md recovery.md security.md
            share-groups.md streams-groups.md testing-with-barnabas.md tools.md vulnerabilities.md web-page.md
            """;

    @Test
    void allLinksResolve() throws IOException {
        var pages = ManualLinks.pages(PROJECT);
        assertTrue(pages.contains(PROJECT.resolve("docs/reference/operations.md")), pages.toString());
        var dead = new ArrayList<String>();
        for (var page : pages) {
            ManualLinks.deadLinks(page).forEach(link -> dead.add(PROJECT.relativize(page) + ": " + link));
        }
        assertEquals(List.of(), dead);
    }

    @Test
    void theLinksOfReleasesLeadSomewhere() throws IOException {
        for (var link : RELEASED.strip().split("\\s+", -1)) {
            assertTrue(ManualLinks.resolves(PROJECT.resolve("docs"), link), link);
        }
    }

    @Test
    void messagesNamePagesAndHeadingsThatExist() throws IOException {
        var wrong = new ArrayList<String>();
        int count = 0;
        for (var file : ManualLinks.files(PROJECT)) {
            var name = PROJECT.relativize(file).toString();
            if (PRODUCT.matcher(name).matches()) {
                for (var link : ManualLinks.mentions(Files.readString(file, ISO_8859_1))) {
                    count++;
                    if (!ManualLinks.resolves(PROJECT, link) || isPointer(link)) {
                        wrong.add(name + ": " + link);
                    }
                }
            }
        }
        assertEquals(List.of(), wrong, "these lead nowhere, or only to a pointer page");
        assertTrue(count > 20, count + " paths were found");
    }

    private static boolean isPointer(String link) throws IOException {
        return Files.readString(PROJECT.resolve(link.split("#", 2)[0])).startsWith("Moved to ");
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
        assertEquals(List.of("](b.md)", "](a.md#comment)"), ManualLinks.deadLinks(page));
    }

    @Test
    void aHeadingInAMessageIsFoundAcrossLines() {
        assertEquals(List.of("docs/a.md", "docs/guides/b.md#lost-metadata"), ManualLinks.mentions("""
                "See docs/a.md, or \\"Lost"
                        + " metadata\\" in docs/guides/b.md."
                """));
    }
}
