package io.barnabas.protocol.generator;

import java.io.IOException;
import java.net.JarURLConnection;
import java.net.URI;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * A jar with schemas on the processor path, either Kafka's or ours.
 *
 * @param landmark a schema that only this jar contains, by which the jar is found
 * @param javaPackage the package of the codecs generated from it
 */
record SchemaJar(String landmark, String javaPackage) {
    static final List<SchemaJar> ALL = List.of(
            new SchemaJar("common/message/FetchRequest.json", "io.barnabas.protocol.message"),
            new SchemaJar("barnabas/message/RaftMessageRequest.json", "io.barnabas.protocol.message"),
            new SchemaJar("common/metadata/TopicRecord.json", "io.barnabas.protocol.metadata"),
            new SchemaJar("barnabas/metadata/HistoryEraRecord.json", "io.barnabas.protocol.metadata"),
            new SchemaJar("barnabas/tier/UploadIndexData.json", "io.barnabas.protocol.tier"),
            new SchemaJar("common/message/OffsetCommitKey.json", "io.barnabas.protocol.coordinator"),
            new SchemaJar("common/message/TransactionLogKey.json", "io.barnabas.protocol.coordinator"),
            new SchemaJar("common/message/ShareSnapshotKey.json", "io.barnabas.protocol.coordinator"),
            new SchemaJar("message/ProducerSnapshot.json", "io.barnabas.protocol.coordinator"));

    List<Schemas.Message> messages(ClassLoader loader) throws IOException {
        var url = loader.getResource(landmark);
        if (url == null) {
            throw new IOException(landmark + " is in no jar of annotationProcessorPaths");
        }
        List<Schemas.Message> messages = url.getProtocol().equals("file") ? inFolder(url) : inJar(url);
        messages.sort(Comparator.comparing(Schemas.Message::name));
        return messages;
    }

    /** In a build that creates no jars, our own schemas are in a folder. */
    private static List<Schemas.Message> inFolder(URL landmark) throws IOException {
        var reader = new SchemaReader();
        List<Schemas.Message> messages = new ArrayList<>();
        try (var files = Files.newDirectoryStream(
                Path.of(URI.create(landmark.toString())).getParent(), "*.json")) {
            for (var file : files) {
                try (var in = Files.newInputStream(file)) {
                    messages.add(reader.read(in));
                }
            }
        }
        return messages;
    }

    private List<Schemas.Message> inJar(URL url) throws IOException {
        var connection = (JarURLConnection) url.openConnection();
        // Do not cache the jar: an IDE keeps its compiler running, which would then read an outdated jar.
        connection.setUseCaches(false);
        var folder = landmark.substring(0, landmark.lastIndexOf('/') + 1);
        var reader = new SchemaReader();
        List<Schemas.Message> messages = new ArrayList<>();
        try (var jar = connection.getJarFile()) {
            for (var entry : (Iterable<java.util.jar.JarEntry>) jar.stream()::iterator) {
                var name = entry.getName();
                if (name.startsWith(folder) && name.endsWith(".json")) {
                    try (var in = jar.getInputStream(entry)) {
                        messages.add(reader.read(in));
                    } catch (IOException | RuntimeException e) {
                        throw new IOException("schema " + name + ": " + e.getMessage(), e);
                    }
                }
            }
        }
        return messages;
    }
}
