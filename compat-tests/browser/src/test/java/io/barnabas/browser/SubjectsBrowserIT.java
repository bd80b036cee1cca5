package io.barnabas.browser;

import java.nio.file.Path;
import java.util.List;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.junit.jupiter.api.Assertions.assertEquals;

/** The web UI with the built-in registry. */
@Tag("long")
@Tag("suite-browser")
class SubjectsBrowserIT {
    private static final String MARKUP = "<img src=x onerror=alert(1)>";

    private static String order(String idType, String moreFields) {
        return ("{'type':'record','name':'Order','fields':[{'name':'id','type':'" + idType + "'}" + moreFields + "]}")
                .replace('\'', '"');
    }

    @Test
    @SuppressWarnings("try") // An interruption while the cluster stops fails the test.
    void aVisitorComparesVersionsAndWritesARecord(@TempDir Path home) throws Exception {
        try (var cluster = Cluster.start(
                        home.resolve("cluster"), 1, "--schema-registry", "--override", "admin.page.actions=local");
                var browser = Browser.start()) {
            cluster.register("orders-value", "avro", order("int", ""));
            cluster.register(
                    "orders-value",
                    "avro",
                    order("long", ",{'name':'city','type':'string','doc':'" + MARKUP + "','default':''}"));
            cluster.register("<img>/a?b", "proto", "syntax = \"proto3\"; message Money {}");
            Cluster.paste("barnabas topic create orders --data '" + home.resolve("cluster") + "'");

            browser.open(cluster.page(1) + "#/schemas");
            browser.click("<img>/a?b");
            browser.awaitTextIn("pre.schema", "message Money");

            browser.open(cluster.page(1) + "#/topics/orders?tab=schemas");
            browser.awaitTexts("tbody td:first-child", List.of("orders-value"));
            browser.click("orders-value");
            browser.awaitText("Avro · id 2 · 2 versions · compatibility BACKWARD");
            browser.awaitText("7 lines added, 1 removed");
            browser.awaitTextIn("pre del", "\"type\": \"int\"");
            browser.awaitTextIn("pre ins", MARKUP);
            assertEquals(List.of(), browser.all("main img"));
            browser.screenshot("schemas-difference");

            browser.choose("Version", "1");
            browser.awaitText("id 1");
            assertEquals(List.of(), browser.all("pre ins, pre del"));
            browser.choose("Compared with", "2");
            browser.awaitText("1 line added, 7 removed");
            browser.reload();
            browser.awaitText("1 line added, 7 removed");

            browser.click("orders");
            browser.click("Write a record");
            browser.awaitTexts("dialog [name$=As] :checked", List.of("text", "JSON for the subject orders-value"));
            browser.type("dialog [name=value]", "{\"id\":7}");
            browser.click("Write");
            browser.awaitText("Wrote offset 0");
            browser.click("Close");
            browser.awaitTexts(".row button.value", List.of("{\"id\":7,\"city\":\"\"}"));
            assertEquals(List.of(), browser.complaints());
        }
    }
}
