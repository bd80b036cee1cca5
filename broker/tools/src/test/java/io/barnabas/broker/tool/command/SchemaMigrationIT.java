package io.barnabas.broker.tool.command;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.Map;

import io.barnabas.broker.testing.ForeignRegistry;
import io.barnabas.broker.testing.KnownSchemas;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static io.barnabas.broker.testing.KnownSchemas.ANY_PORT;
import static io.barnabas.broker.testing.KnownSchemas.LISTENERS;
import static io.barnabas.broker.tool.command.BackedUpCluster.assertHas;
import static io.barnabas.protocol.schema.SchemaTopic.NAME;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

/** Schemas move between two clusters. {@code SchemasFromKafkaIT} has Apache Kafka as the source. */
@Tag("slow")
class SchemaMigrationIT {
    private static final String CUT_OVER =
            "mirror cut-over --writers-stopped --producers-restarted --quiet-time 1 --yes";
    private final KnownSchemas known = new KnownSchemas();
    private MirrorPair pair;
    private MirrorPair.End source;
    private MirrorPair.End target;
    private ForeignRegistry foreign;

    @BeforeEach
    void start(@TempDir Path folder) throws Exception {
        pair = new MirrorPair(folder, Map.of(LISTENERS, ANY_PORT), Map.of(LISTENERS, ANY_PORT));
        source = pair.source;
        target = pair.target;
        foreign = new ForeignRegistry(source.servers(), known).create();
    }

    @AfterEach
    void stop() {
        pair.close();
    }

    private void awaitCopy() {
        var newest = target.registry() + "/schemas/ids/" + known.highestId();
        await().atMost(Running.PATIENCE)
                .until(() -> KnownSchemas.send("GET", newest, Map.of()).statusCode() == 200);
    }

    @Test
    void schemasMoveFromABuiltInRegistryAndBack() throws Exception {
        source.done("schema take-over --yes");
        known.register(source.registry(), "AtSource");
        target.done(pair.start("--yes"));
        awaitCopy();
        KnownSchemas.assertReadOnly(target.registry());
        target.refuses("schema take-over --yes", "still a copy");
        var unknown = HttpRequest.newBuilder(URI.create(target.registry() + "/schemas/ids/999"))
                .build();
        assertHas(
                HttpClient.newHttpClient()
                        .send(unknown, HttpResponse.BodyHandlers.ofString())
                        .body(),
                "50004",
                "mirror status");
        target.refuses(CUT_OVER, "schema release");

        source.done("schema release --yes");
        assertHas(target.done(CUT_OVER), "schema take-over");
        assertEquals(
                404,
                KnownSchemas.send("GET", unknown.uri().toString(), Map.of()).statusCode());
        target.done("schema take-over --yes");
        assertEquals(known.highestId() + 100_001, known.register(target.registry(), "AtTarget"));
        known.assertServedBy(target.registry());

        source.done("schema take-over --yes");
        target.refuses("mirror back --yes", "schema release");
        source.done("schema release --yes");
        target.done("mirror back --yes");
        KnownSchemas.assertReadOnly(target.registry());
        target.refuses("schema take-over --yes", "is closed");
        foreign.register();
        known.assertServedBy(source.registry());
    }

    @Test
    void idsOfARehearsalAndOfLateRegistrationsStayFree() throws Exception {
        target.done(pair.start("--yes"));
        awaitCopy();
        var everywhere = known.copy();
        target.done("mirror detach --yes");
        target.done("schema take-over --yes");
        assertEquals(100_013, everywhere.register(target.registry(), "Rehearsed"));
        target.done("mirror recopy _schemas --yes");
        target.shows("mirror status --json", "\"records\":25,");
        KnownSchemas.assertReadOnly(target.registry());

        target.done("mirror cut-over --force --producers-restarted --yes");
        foreign.register();
        var late = target.run("mirror fetch-late --yes");
        assertEquals(2, late.code(), late::toString);
        assertHas(late.err(), "version 1 of Foreign13, with the id 13");
        assertFalse(target.read(NAME).contains("Foreign13"));
        target.done("schema take-over --yes");
        assertEquals(200_013, everywhere.register(target.registry(), "Moved"));

        var text = KnownSchemas.get(source.registry() + "/schemas/ids/13").get("schema");
        KnownSchemas.succeed("PUT", target.registry() + "/mode/Foreign13?force=true", Map.of("mode", "IMPORT"));
        var imported = KnownSchemas.succeed(
                "POST",
                target.registry() + "/subjects/Foreign13/versions",
                Map.of("schema", text, "id", 13, "version", 1));
        assertEquals(13, imported.get("id"));
        target.done("mirror verify --accept late-records");
        target.done("mirror finish --yes --accept late-records");
    }

    @Test
    void plansSayWhatWouldGoWrong() throws Exception {
        source.done("topic create orders _schema_encoders");
        foreign.write("{\"keytype\":\"ASSOC\",\"resourceName\":\"orders\"}", "{\"subject\":\"Foreign1\"}");
        foreign.write("no JSON", "[");
        assertHas(source.done("assess --measure 1 --from " + source.servers()), "1 association ", "sensitive metadata");
        assertHas(target.done(pair.start("--topics orders")), "leaves out _schemas");

        new KnownSchemas().register(target.registry(), "TooEarly");
        target.refuses(pair.start("--yes"), "cannot be merged");
    }
}
