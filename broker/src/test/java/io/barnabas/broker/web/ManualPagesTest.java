package io.barnabas.broker.web;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

import io.barnabas.broker.testing.ManualLinks;
import org.junit.jupiter.api.Test;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Checks the manual that the build has rendered for the web UI. */
class ManualPagesTest {
    private static final Path DOCS = Path.of("../docs");
    private static final Pattern LINK = Pattern.compile(" (?:href|src)=\"((?!https?:)[^\"]*)\"");

    @Test
    void eachPageIsServedAndItsLinksLeadToAFileAndAnAnchor() throws IOException {
        var dead = new ArrayList<String>();
        int links = 0;
        for (var file : ManualLinks.pages(DOCS)) {
            if (file.startsWith(DOCS.resolve("internals"))) {
                continue;
            }
            var page = URI.create("/docs/").resolve(DOCS.toUri().relativize(file.toUri()));
            for (var link = LINK.matcher(text(page.getPath())); link.find(); links++) {
                if (!exists(page.resolve(link.group(1)))) {
                    dead.add(page + ": " + link.group(1));
                }
            }
        }
        assertEquals(List.of(), dead);
        assertTrue(links > 500, links + " links were found");
    }

    @Test
    void theRowsOfFindingsHaveAnchors() throws IOException {
        assertTrue(exists(URI.create("/docs/reference/findings.md#row-no-controller")));
        assertFalse(exists(URI.create("/docs/reference/findings.md#row-no-such-kind")));
    }

    @Test
    void nothingElseIsServedBelowDocs() throws IOException {
        for (var path : List.of(
                "/docs/internals/architecture.md",
                "/docs/guides/other.md",
                "/docs/guides/start.html",
                "/docs/../index.md",
                "/docs/../icon.svg",
                "/docs/guides")) {
            assertNull(PageFiles.read(path), path);
        }
    }

    private static boolean exists(URI target) throws IOException {
        return PageFiles.read(target.getPath()) != null
                && (target.getFragment() == null
                        || text(target.getPath()).contains(" id=\"" + target.getFragment() + "\""));
    }

    private static String text(String path) throws IOException {
        var file = PageFiles.read(path);
        assertNotNull(file, path);
        return new String(file.content(), UTF_8);
    }
}
