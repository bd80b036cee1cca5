package io.barnabas.storage.testing;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** A second opinion on S3, which CI does not ask. */
final class MinIo extends S3Server {
    private MinIo() {}

    public static MinIo start(Path directory) throws IOException {
        assumeInstalled("minio");
        var server = new MinIo();
        var data = directory.resolve("data");
        Files.createDirectories(data.resolve(BUCKET));
        var command = List.of("minio", "server", "--address", "127.0.0.1:" + server.port, data.toString());
        var environment = Map.of(
                "MINIO_UPDATE",
                "off",
                "MINIO_BROWSER",
                "off",
                "MINIO_ROOT_USER",
                ACCESS_KEY,
                "MINIO_ROOT_PASSWORD",
                SECRET_KEY);
        server.launch(
                command,
                environment,
                directory,
                () -> status("GET", server.port, "/minio/health/cluster", new byte[0]) == 200);
        return server;
    }
}
