package io.barnabas.storage.testing;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.barnabas.harness.FreePorts;

/** The server for S3 that CI has. */
public final class SeaweedFs extends S3Server {
    /** A user who may read and list, with the same secret key. */
    public static final String READER = "reader";

    /** No user is an administrator, whose put would create a missing bucket. */
    private static final String USERS = """
            {"identities": [
              {"name": "%1$s", "credentials": [{"accessKey": "%1$s", "secretKey": "%3$s"}], "actions": ["Read", "List", "Write"]},
              {"name": "%2$s", "credentials": [{"accessKey": "%2$s", "secretKey": "%3$s"}], "actions": ["Read", "List"]}]}
            """.formatted(ACCESS_KEY, READER, SECRET_KEY);

    private final int filerPort = FreePorts.take(1).get(0);
    private final Map<String, Integer> grpcPorts = Stream.of("master", "volume", "filer", "s3")
            .collect(Collectors.toMap(part -> part, part -> FreePorts.take(1).get(0)));

    private SeaweedFs() {}

    /** Skips the test if SeaweedFS is not installed. */
    public static SeaweedFs start(Path directory) throws IOException {
        assumeInstalled("weed");
        var server = new SeaweedFs();
        Files.createDirectories(directory);
        Files.writeString(directory.resolve("users.json"), USERS);
        createVolumeZero(directory);
        // When it needs more space, one volume is enough.
        server.launch(server.command(), Map.of("WEED_MASTER_VOLUME_GROWTH_COPY_1", "1"), directory, server::isReady);
        return server;
    }

    /**
     * In its first 15 s, version 4.18 delays every put that is not empty, unless its highest volume id is 0. The volumes
     * that it creates itself begin at 1.
     */
    private static void createVolumeZero(Path directory) throws IOException {
        byte formatVersion = 3;
        Files.write(directory.resolve(BUCKET + "_0.dat"), new byte[] {formatVersion, 0, 0, 0, 0, 0, 0, 0});
        Files.write(directory.resolve(BUCKET + "_0.idx"), new byte[0]);
    }

    @Override
    public void close() {
        super.close();
        // No option moves these sockets into the test's folder.
        grpcPorts.forEach(
                (part, grpcPort) -> new File("/tmp/seaweedfs-" + part + "-grpc-" + grpcPort + ".sock").delete());
    }

    private List<String> command() {
        var command = new ArrayList<>(List.of(
                "weed",
                "server",
                "-dir=.",
                "-ip=127.0.0.1",
                "-ip.bind=127.0.0.1",
                "-master.telemetry=false",
                "-master.peers=none",
                "-master.volumeSizeLimitMB=4096",
                "-volume.max=20",
                "-volume.minFreeSpace=0",
                "-filer",
                "-filer.port=" + filerPort,
                "-filer.localSocket=filer.sock",
                "-s3",
                "-s3.port=" + port,
                "-s3.localSocket=s3.sock",
                "-s3.port.iceberg=0",
                "-s3.config=users.json"));
        for (var part : List.of("master", "volume")) {
            command.add("-" + part + ".port=" + FreePorts.take(1).get(0));
        }
        grpcPorts.forEach((part, grpcPort) -> command.add("-" + part + ".port.grpc=" + grpcPort));
        return command;
    }

    /** The filer needs no signature. Its first file creates the bucket, and shows that the volumes take writes. */
    private boolean isReady() throws IOException {
        var file = "/buckets/" + BUCKET + "/ready";
        return status("GET", port, "/status", new byte[0]) == 200
                && status("PUT", filerPort, file, new byte[1]) == 201
                && status("DELETE", filerPort, file, new byte[0]) == 204;
    }
}
