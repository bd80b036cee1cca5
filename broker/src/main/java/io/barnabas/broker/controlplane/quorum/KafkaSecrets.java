package io.barnabas.broker.controlplane.quorum;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

import io.barnabas.metadata.controller.RecordBatchCodec;
import io.barnabas.metadata.quorum.OwnerOnly;
import io.barnabas.protocol.metadata.UserScramCredentialRecord;
import io.barnabas.protocol.record.CorruptRecordsException;
import io.barnabas.protocol.wire.MalformedMessageException;
import io.barnabas.protocol.wire.WireReader;
import io.barnabas.storage.segment.BatchScan;

/** The files of Apache Kafka in {@code metadata.log.dir} that can hold the keys of SCRAM users. */
public record KafkaSecrets(MetadataFolders folders) {
    private static final String BOOTSTRAP = "bootstrap.checkpoint";
    private static final String FIRST_SNAPSHOT = "00000000000000000000-0000000000.checkpoint";

    /** Kafka leaves them readable for everybody, and they stay on the disk after an adoption. */
    public void restrict() {
        OwnerOnly.restrict(folders.kafkas());
        OwnerOnly.restrict(folders.directory().resolve(BOOTSTRAP));
    }

    /** The users of Kafka's own {@code kafka-storage.sh format --add-scram}. Its releases differ in the file they use. */
    List<UserScramCredentialRecord> initialUsers() throws IOException {
        var users = new ArrayList<UserScramCredentialRecord>();
        for (var file :
                List.of(folders.directory().resolve(BOOTSTRAP), folders.kafkas().resolve(FIRST_SNAPSHOT))) {
            if (Files.isRegularFile(file)) {
                read(file, users);
            }
        }
        return users;
    }

    private static void read(Path file, List<UserScramCredentialRecord> users) throws IOException {
        try (var channel = FileChannel.open(file)) {
            var scan = new BatchScan(channel, 0, channel.size());
            while (scan.next() && scan.batch().crcIsValid()) {
                if (!scan.batch().isControl()) {
                    scan.batch().records().forEach(record -> read(new WireReader(record.value()), users));
                }
            }
        } catch (MalformedMessageException | CorruptRecordsException e) {
            throw new IOException(file + " cannot be read: " + e.getMessage(), e);
        }
    }

    private static void read(WireReader frame, List<UserScramCredentialRecord> users) {
        boolean isKnownFrame = frame.unsignedVarint() == 1;
        if (isKnownFrame && frame.unsignedVarint() == UserScramCredentialRecord.API_KEY) {
            users.add((UserScramCredentialRecord)
                    RecordBatchCodec.decode(UserScramCredentialRecord.API_KEY, frame.unsignedVarint(), frame));
        }
    }
}
