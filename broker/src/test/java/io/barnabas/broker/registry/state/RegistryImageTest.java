package io.barnabas.broker.registry.state;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import io.barnabas.broker.registry.state.RegistryKey.KeyType;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

class RegistryImageTest {
    private static final QualifiedSubject SUBJECT = QualifiedSubject.parse("u");
    private static final String KEY = "{'keytype':'SCHEMA','subject':'u','version':1,'magic':1}";
    private static final String DELETE = "{'keytype':'DELETE_SUBJECT','subject':'u','magic':0}";
    private static final String CLEAR = "{'keytype':'CLEAR_SUBJECT','subject':'u','magic':0}";

    private final List<RegistryRecord> log = new ArrayList<>();

    private static RegistryRecord record(String key, String value) {
        return new RegistryRecord(key.replace('\'', '"'), value == null ? null : value.replace('\'', '"'));
    }

    private void append(String key, String value) {
        log.add(record(key, value));
    }

    private void change(Consumer<RegistryChange> steps) {
        var change = new RegistryChange(image(), 0);
        steps.accept(change);
        log.addAll(change.decision("").records());
    }

    private RegistryImage image() {
        return RegistryImage.EMPTY.applyAll(log);
    }

    private RegistryImage compacted() {
        return CompactedLogs.replay(log, log.size(), true);
    }

    private static StoredVersion version(QualifiedSubject subject, int id, String text) {
        return StoredVersion.of(subject, 1, id, SchemaContent.of("AVRO", text));
    }

    @Test
    void recordsAreWrittenInConfluentsFormat() {
        change(change -> {
            change.add(version(SUBJECT, 4, "x"));
            change.softDeleteAll(SUBJECT);
            change.put(
                    KeyType.CONFIG.of(QualifiedSubject.DEFAULTS), JsonFields.EMPTY.with("compatibilityLevel", "NONE"));
            change.put(KeyType.CONTEXT.of(QualifiedSubject.ofContext("c")), JsonFields.EMPTY);
        });
        assertEquals(
                List.of(
                        record(KEY, "{'subject':'u','version':1,'id':4,'schema':'x','deleted':false}"),
                        record(DELETE, "{'subject':'u','version':1}"),
                        record("{'keytype':'CONFIG','magic':0}", "{'compatibilityLevel':'NONE'}"),
                        record(
                                "{'keytype':'CONTEXT','tenant':'default','context':'.c','magic':0}",
                                "{'tenant':'default','context':'.c'}")),
                log);
    }

    @Test
    void aPermanentDeletionCoversEverySpellingAndKeepsTheId() {
        for (var key : List.of(
                "{'keytype':'SCHEMA','subject':'u','version':1,'magic':1,'seq':0,'node':2}",
                "{'keytype':'SCHEMA','subject':'u','version':1,'magic':0}",
                "{'subject':'u','version':1,'magic':1,'keytype':'SCHEMA'}")) {
            append(key, "{'id':9,'schema':'x','future':{'a':[1.50,null]}}");
        }
        change(change -> change.softDelete(image().versions(SUBJECT).get(1)));
        assertTrue(log.get(3).value().contains("\"future\":{\"a\":[1.50,null]}"));
        change(change -> change.deletePermanently(image().versions(SUBJECT).get(1)));

        assertEquals(0, compacted().versionCount());
        assertEquals(9, compacted().highestId("."));
        assertTrue(compacted().hadOtherSchema(version(SUBJECT, 9, "y")));
        assertFalse(compacted().hadOtherSchema(version(SUBJECT, 9, "x")));
        assertEquals(
                Set.of("SCHEMA", "NOOP"),
                log.stream()
                        .map(record -> JsonFields.parse(record.key()).text("keytype"))
                        .collect(Collectors.toSet()));
    }

    @Test
    void whatIsUnknownMalformedOrHasLostARaceIsSkipped() {
        append("{'keytype':'NOOP','magic':0}", null);
        append("{'keytype':'ASSOC','subject':'u'}", "{}");
        append("", "{}");
        append(KEY, "{'id':");
        append(KEY, "{'schema':'x'}");
        append(DELETE, "{}");
        append("{'keytype':'SCHEMA','subject':'u','version':1,'seq':2}", "{'id':1,'schema':'x'}");
        assertEquals(CompactedLogs.visibleState(RegistryImage.EMPTY), CompactedLogs.visibleState(image()));
        assertEquals(log.size(), image().nextOffset());
    }

    @Test
    void theIdOfAVersionThatWeCannotReadIsNotGivenOutAgain() {
        append(KEY, "{'id':7,'schema':'x','references':[{'future':1}]}");
        assertEquals(7, image().highestId("."));
    }

    @Test
    void aClearedVersionNeverTakesItsIdBack() {
        append(KEY, "{'id':1,'schema':'old'}");
        append(DELETE, "{'version':1}");
        assertTrue(image().versions(SUBJECT).get(1).deleted());
        append(CLEAR, "{}");
        assertEquals(0, image().versionCount());
        append(KEY.replace("'version':1", "'version':2"), "{'id':1,'schema':'new'}");
        append(DELETE, "{'version':2}");
        assertEquals("new", compacted().schemaOf(".", 1).orElseThrow().content().text());
    }

    @Test
    void aTakeOverPreservesWhatAnotherRegistryDeleted() {
        append(KEY.replace("'magic':1", "'magic':0"), "{'id':5,'schema':'x'}");
        append(KEY, null);
        log.addAll(IdRecords.preserve(image()));
        assertEquals(0, compacted().versionCount());
        assertEquals(5, compacted().highestId("."));
        assertTrue(compacted().hadOtherSchema(version(SUBJECT, 5, "y")));
        assertEquals(List.of(), IdRecords.preserve(image()));
    }

    @Test
    void skippedIdsHoldInContextsThatNobodyKnows() {
        append(KEY, "{'id':5,'schema':'x'}");
        log.addAll(skipUpTo(1));
        log.addAll(skipUpTo(2));
        assertEquals(20_005, compacted().highestId("."));
        assertEquals(20_000, compacted().highestId(".lost"));
        assertEquals(new IdRecords.GapMarker("s", 2), IdRecords.markerIn(compacted()));
    }

    private List<RegistryRecord> skipUpTo(int gaps) {
        return IdRecords.skip(
                image(), 0, applied -> 10_000L * (gaps - applied.gaps()), new IdRecords.GapMarker("s", gaps));
    }

    @Test
    void aSkipThatWasCutShortCountsEachGapOnce() {
        append(KEY, "{'id':5,'schema':'x'}");
        append(KEY.replace("'u'", "':.c:u'"), "{'id':6,'schema':'x'}");
        log.add(skipUpTo(1).get(0));
        log.addAll(skipUpTo(2));

        assertEquals(20_005, compacted().highestId("."));
        assertEquals(20_006, compacted().highestId(".c"));
    }

    @Test
    void deletingASubjectAgainConcernsOnlyItsNewVersions() {
        for (int number = 1; number <= 3; number++) {
            append(DELETE, "{'version':" + (number - 1) + "}");
            append(KEY.replace("'version':1", "'version':" + number), "{'id':1,'schema':'x'}");
        }
        var before = image();
        append(DELETE, "{'version':3}");

        assertEquals(
                List.of(RegistryKey.ofVersion(SUBJECT, 3)),
                before.affectedBy(KeyType.DELETE_SUBJECT.of(SUBJECT), image().entries));
    }

    @Test
    void theGuidIsAnMd5WithoutSeparators() throws NoSuchAlgorithmException {
        var content = SchemaContent.read(JsonFields.parse("""
                {"schema":"é","references":[{"name":"n","subject":"s","version":2}],
                 "metadata":{"sensitive":["z"],"properties":{"q":"2","p":"1"},"tags":{"f":["U","T"]}},
                 "ruleSet":{"enableAt":"ALL","domainRules":[{"name":"r","doc":"d","kind":"K","mode":"M","type":"Y",
                   "tags":["g"],"params":{"k":"v"},"expr":"e","onSuccess":"S","onFailure":"F","disabled":true}]}}
                """));
        var md5 = MessageDigest.getInstance("MD5").digest("éns\0\0\0\2\1fTUp1q2z\1rdKMYgkveSF\1ALL".getBytes(UTF_8));
        assertEquals(
                HexFormat.of().formatHex(md5),
                SchemaDigest.guid(content).toString().replace("-", ""));
        assertEquals(
                Optional.of(SchemaDigest.guid(content)),
                SchemaDigest.stored(Base64.getEncoder().encodeToString(md5)));
    }

    @Test
    @Tag("slow")
    void compactionDoesNotChangeTheImageOfAnotherRegistrysLog() {
        for (int seed = 0; seed < 150; seed++) {
            var random = new Random(seed);
            log.clear();
            IntStream.range(0, 40).forEach(i -> appendRandom(random));
            var whole = CompactedLogs.visibleState(image());
            assertEquals(
                    whole,
                    CompactedLogs.visibleState(CompactedLogs.replay(log, random.nextInt(41), false)),
                    "seed " + seed);
            // Tombstones can go only when every spelling has one, which a take-over sees to.
            log.addAll(IdRecords.preserve(image()));
            assertEquals(CompactedLogs.visibleState(image()), CompactedLogs.visibleState(compacted()), "seed " + seed);
            assertEquals(image().highestId("."), compacted().highestId("."), "seed " + seed);
        }
    }

    private void appendRandom(Random random) {
        var type = List.of("SCHEMA", "SCHEMA", "SCHEMA", "DELETE_SUBJECT", "CLEAR_SUBJECT", "CONFIG")
                .get(random.nextInt(6));
        var subject = List.of("'u'", "'v'", "':.c:u'", "null").get(random.nextInt(type.equals("SCHEMA") ? 3 : 4));
        var version = ",'version':" + random.nextInt(1, 4);
        var spelling = List.of(
                        "'magic':1", "'magic':0", "'node':" + log.size() + ",'seq':" + (log.size() - random.nextInt(2)))
                .get(random.nextInt(3));
        var value = "{'id':" + random.nextInt(1, 5) + version + ",'schema':'" + random.nextInt(3) + "','deleted':"
                + (random.nextInt(4) == 0) + "}";
        append(
                "{'keytype':'" + type + "','subject':" + subject + (type.equals("SCHEMA") ? version : "") + ","
                        + spelling + "}",
                random.nextInt(6) == 0 ? null : value);
    }
}
