package io.barnabas.protocol.message;

import java.time.Duration;
import java.util.SplittableRandom;
import java.util.stream.Stream;

import io.barnabas.harness.RandomDraw;
import io.barnabas.harness.TestSize;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.wire.ApiMessage;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.function.Executable;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

/**
 * Writes random messages for every version of every schema. Our classes and Kafka's own must write the same bytes, and
 * each must read the other's. {@code -Dseed=N} repeats a run, {@code -Dmessages=N} sets the number of random messages
 * per version.
 */
class CodecProofTest {
    private static final long SEED = RandomDraw.seed();
    private static final int MESSAGES = Integer.getInteger("messages", TestSize.of(40, 8));

    @Test
    void allSchemasOfKafkaHaveACodec() throws Exception {
        // kafka-clients has 203 schemas, 8 of them without any version. The jars of coordinators, storage and metadata
        // have 82.
        assertEquals(203 - 8 + 82, Codecs.all().size());
    }

    @TestFactory
    Stream<DynamicTest> sameBytesAsKafka() throws Exception {
        return Codecs.all().stream()
                .map(codec -> limited(codec + " seed " + SEED, () -> {
                    var kafka = KafkaMessage.of(codec.toString());
                    for (short version = codec.lowest(); version <= codec.highest(); version++) {
                        assertArrayEquals(
                                KafkaMessage.write(kafka.create(), version),
                                writtenOrNull(codec, version, kafka),
                                "defaults of version " + version);
                        for (int i = 0; i < MESSAGES; i++) {
                            checkOne(codec, kafka, version, SEED + i);
                        }
                    }
                }));
    }

    /** Writes a new message, to compare the default values. */
    private static byte[] writtenOrNull(Codecs.Codec codec, short version, KafkaMessage kafka) throws Exception {
        assertNotNull(kafka);
        return Codecs.write(codec.create(), version);
    }

    private static void checkOne(Codecs.Codec codec, KafkaMessage kafka, short version, long seed) throws Exception {
        var bytes = new RandomBytes(new SplittableRandom(seed)).of(kafka.schema(version));
        var theirs = kafka.read(bytes, version);
        var ours = codec.read(bytes, version);
        var ourBytes = Codecs.write(ours, version);
        var what = "version " + version + " seed " + seed + ": " + ours;
        assertArrayEquals(KafkaMessage.write(theirs, version), ourBytes, what);
        assertEquals(theirs, kafka.read(ourBytes, version), what);
        var again = codec.read(ourBytes, version);
        assertEquals(ours, again, what);
        assertEquals(ours.hashCode(), again.hashCode(), what);
        assertEquals(ours.toString(), again.toString(), what);
    }

    @TestFactory
    Stream<DynamicTest> sameApis() {
        return Stream.of(ApiKeys.values())
                .map(theirs -> limited(theirs.name(), () -> {
                    var ours = ApiKey.of(theirs.id).orElseThrow();
                    assertEquals(theirs.name(), ours.name());
                    assertEquals(theirs.name, ours.title());
                    if (!theirs.hasValidVersion()) {
                        return;
                    }
                    assertEquals(theirs.oldestVersion(), ours.lowestVersion());
                    assertEquals(theirs.latestVersion(false), ours.highestVersion());
                    assertEquals(theirs.latestVersion(true), ours.latestVersion());
                    for (short version = ours.lowestVersion(); version <= ours.latestVersion(); version++) {
                        assertEquals(theirs.requestHeaderVersion(version), ours.requestHeaderVersion(version));
                        assertEquals(theirs.responseHeaderVersion(version), ours.responseHeaderVersion(version));
                    }
                }));
    }

    @Test
    void sameErrors() {
        for (var theirs : Errors.values()) {
            var ours = ErrorCode.of(theirs.code());
            assertEquals(theirs.name(), ours.name());
            assertEquals(theirs.exception() == null ? null : theirs.message(), ours.message());
        }
        assertEquals(Errors.values().length, ErrorCode.values().length);
    }

    @Test
    void everyApiReadsItsOwnMessages() throws Exception {
        for (var codec : Codecs.all()) {
            if (codec.type().getSimpleName().matches("\\w+(Request|Response)")) {
                var message = (ApiMessage) codec.create();
                assertEquals(codec.type().getField("API_KEY").getShort(null), message.apiKey());
                var api = ApiKey.of(message.apiKey()).orElseThrow();
                assertEquals(codec.toString().replaceAll("(Request|Response)$", ""), api.title());
            }
        }
    }

    /** JUnit's default timeout does not apply to dynamic tests. */
    private static DynamicTest limited(String name, Executable test) {
        return DynamicTest.dynamicTest(name, () -> assertTimeoutPreemptively(Duration.ofMinutes(5), test));
    }
}
