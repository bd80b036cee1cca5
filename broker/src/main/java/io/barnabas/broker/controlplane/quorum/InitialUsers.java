package io.barnabas.broker.controlplane.quorum;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.List;

import io.barnabas.broker.config.BrokerConfig;
import io.barnabas.metadata.controller.RecordBatchCodec;
import io.barnabas.metadata.quorum.OwnerOnly;
import io.barnabas.protocol.metadata.UserScramCredentialRecord;
import io.barnabas.protocol.wire.MalformedMessageException;
import io.barnabas.storage.file.RealDisk;

/**
 * The SCRAM users with which a new cluster begins. {@code kafka-storage.sh format --add-scram} writes their keys to a
 * file, as one batch of metadata records. The first active controller commits the users of its own file with the first
 * metadata. From then on, only the metadata counts for clients. The controllers of a quorum keep the file current, so
 * that they can log in to each other before they have the metadata.
 */
public final class InitialUsers {
    private static final String FILE = "users";

    private InitialUsers() {}

    /** Writes the file, or removes it if there are no users. The change is on the disk when this returns. */
    public static void write(BrokerConfig config, List<UserScramCredentialRecord> users) throws IOException {
        var file = file(config);
        if (users.isEmpty()) {
            Files.deleteIfExists(file);
            return;
        }
        Files.createDirectories(file.getParent());
        var next = file.resolveSibling(FILE + ".tmp");
        Files.deleteIfExists(next);
        try (var channel = OwnerOnly.open(next, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
            var bytes = ByteBuffer.wrap(RecordBatchCodec.encode(users));
            while (bytes.hasRemaining()) {
                channel.write(bytes);
            }
            channel.force(true);
        }
        Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
        new RealDisk().forceDirectory(file.getParent());
    }

    /** The users of the file, or those of a new node that Kafka's tool has formatted; none if there are neither. */
    static List<UserScramCredentialRecord> read(BrokerConfig config) throws IOException {
        var users = read(file(config));
        var folders = new MetadataFolders(config.metadataLogDir());
        return users.isEmpty() && !folders.isOursInUse() ? new KafkaSecrets(folders).initialUsers() : users;
    }

    private static List<UserScramCredentialRecord> read(Path file) throws IOException {
        if (!Files.exists(file)) {
            return List.of();
        }
        try {
            return RecordBatchCodec.decode(Files.readAllBytes(file)).stream()
                    .filter(UserScramCredentialRecord.class::isInstance)
                    .map(UserScramCredentialRecord.class::cast)
                    .toList();
        } catch (MalformedMessageException e) {
            throw new IOException(
                    file + " is damaged. Remove it if the cluster has run before; otherwise format this node again.",
                    e);
        }
    }

    private static Path file(BrokerConfig config) {
        return new MetadataFolders(config.metadataLogDir()).ours().resolve(FILE);
    }
}
