package io.barnabas.broker.tool;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

import io.barnabas.broker.testing.ManualLinks;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Checks the manual in the distribution, which lacks the source tree and the pages about it. */
class ShippedManualIT {
    private static final Path HOME = Distribution.BIN.getParent();
    private static final Path SOURCE = Path.of("../../docs");

    @Test
    @Tag("slow")
    void allLinksAndAnchorsResolve() throws IOException {
        var pages = ManualLinks.pages(HOME);
        assertTrue(pages.contains(HOME.resolve("docs/reference/limits.md")), pages.toString());
        var dead = new ArrayList<String>();
        for (var page : pages) {
            ManualLinks.deadLinks(page).forEach(link -> dead.add(HOME.relativize(page) + ": " + link));
        }
        assertEquals(List.of(), dead);
    }

    @Test
    void alertsAndConfigurationsNamePagesOfTheArchive() throws IOException {
        var links = new ArrayList<String>();
        for (var file : ManualLinks.files(HOME.resolve("config"))) {
            links.addAll(ManualLinks.mentions(Files.readString(file)));
        }
        assertTrue(links.contains("docs/guides/recover.md#a-disk-is-full"), links.toString());
        for (var link : links) {
            assertTrue(ManualLinks.resolves(HOME, link), link);
        }
    }

    @Test
    void theReadmeListsEachGuide() throws IOException {
        assertListed("guides", "README.md");
    }

    @Test
    void theIndexListsEachGuideAndReferencePage() throws IOException {
        assertListed("guides", "docs/README.md");
        assertListed("reference", "docs/README.md");
    }

    private static void assertListed(String folder, String list) throws IOException {
        var text = Files.readString(HOME.resolve(list));
        var pages = ManualLinks.pages(SOURCE.resolve(folder));
        assertFalse(pages.isEmpty());
        for (var page : pages) {
            assertTrue(text.contains(SOURCE.relativize(page) + ")"), list + " does not link to " + page);
        }
    }
}
