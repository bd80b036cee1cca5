package io.barnabas.broker.tool.mirror.access;

import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;

import io.barnabas.broker.tool.mirror.access.BruteForceAccess.Use;
import io.barnabas.harness.SeedRange;
import io.barnabas.protocol.acl.AclBinding;
import io.barnabas.protocol.acl.AclResourceType;
import io.barnabas.protocol.acl.PatternType;
import io.barnabas.protocol.acl.ResourcePattern;
import io.barnabas.protocol.mirror.MirrorTopicState;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Compares the findings for random ACLs with a try of every client and operation. */
@Tag("slow")
class PermissionPropertiesTest {
    private static final int SEEDS = 200;

    private static LongStream seeds() {
        return SeedRange.of(1, SEEDS).stream();
    }

    /** The first values of neighbouring seeds are alike. */
    private static Random random(long seed) {
        return new Random(new Random(seed).nextLong());
    }

    @Test
    void theSearchFindsAllExcessAndNothingElse() {
        seeds().forEach(seed -> {
            var random = random(seed);
            var type = BruteForceAccess.any(
                    random, List.of(AclResourceType.TOPIC, AclResourceType.GROUP, AclResourceType.TRANSACTIONAL_ID));
            var common = BruteForceAccess.acls(random, type, 6);
            var open = List.of(random.nextBoolean(), random.nextBoolean(), random.nextBoolean());
            var policies = open.stream()
                    .map(value -> new AccessPolicy(
                            Stream.concat(
                                            common.stream().filter(acl -> random.nextInt(5) > 0),
                                            BruteForceAccess.acls(random, type, 3).stream())
                                    .toList(),
                            value,
                            random.nextInt(5) == 0 ? Set.of("User:ann") : Set.of()))
                    .toList();
            var excess = new ExcessPermissions(any -> true, policies.get(0), policies.get(1), policies.get(2));
            samples(type).forEach((pattern, name) -> {
                IntFunction<Set<Use>> allowed = i -> BruteForceAccess.allowed(
                        policies.get(i).acls(),
                        open.get(i),
                        policies.get(i).superUsers(),
                        AclCoverage.literal(type, name));
                var expected = allowed.apply(0);
                expected.removeAll(allowed.apply(1));
                expected.removeAll(allowed.apply(2));
                var grants = excess.on(pattern);
                var place = "seed " + seed + ", " + name + ", " + grants;
                expected.forEach(use -> assertTrue(grants.stream().anyMatch(use::isIn), place));
                grants.forEach(grant -> assertEquals(
                        Set.copyOf(grant.operations()),
                        expected.stream()
                                .filter(use -> use.isIn(grant))
                                .map(Use::operation)
                                .collect(Collectors.toSet()),
                        place));
            });
        });
    }

    private static Map<ResourcePattern, String> samples(AclResourceType type) {
        Map<ResourcePattern, String> samples = new LinkedHashMap<>(Map.of(AclCoverage.literal(type, "*"), "z"));
        for (var name : BruteForceAccess.NAMES) {
            samples.put(AclCoverage.literal(type, name), name);
            samples.put(new ResourcePattern(type, name, PatternType.PREFIXED), name + "z");
        }
        return samples;
    }

    @Test
    void noMomentOfASyncGivesAnybodyMore() {
        long copied = seeds().map(seed -> new RandomSyncs(seed).run()).sum();
        assertTrue(copied > 0);
    }

    /** Syncs while the ACLs of both clusters change and topics leave the mirror. */
    private static final class RandomSyncs {
        private final AclClusterFake source = new AclClusterFake();
        private final AclClusterFake target = new AclClusterFake();
        private final Set<AclBinding> revoked = new HashSet<>();
        private final Random random;
        private final String place;
        private final boolean isSourceOpen;
        private final boolean isTargetOpen;
        private final boolean isHidden;

        RandomSyncs(long seed) {
            random = random(seed);
            place = "seed " + seed;
            isSourceOpen = random.nextBoolean();
            isTargetOpen = random.nextInt(4) == 0 ? !isSourceOpen : isSourceOpen;
            isHidden = random.nextInt(4) == 0;
            source.configs.put(AuthorizerSettings.ALLOW_EVERYONE, isHidden ? null : Boolean.toString(isSourceOpen));
            target.configs.put(AuthorizerSettings.ALLOW_EVERYONE, Boolean.toString(isTargetOpen));
            target.acls.addAll(BruteForceAccess.acls(random, AclResourceType.TOPIC, 2));
            if (random.nextInt(3) == 0) {
                target.topics.add(BruteForceAccess.any(random, BruteForceAccess.NAMES));
            }
        }

        /** Returns the number of copies. */
        int run() {
            for (int round = 0; round < 3; round++) {
                source.acls.removeIf(acl -> random.nextInt(3) == 0);
                source.acls.addAll(BruteForceAccess.acls(random, AclResourceType.TOPIC, 5));
                revoked.retainAll(source.acls);
                sync();
                assertTrue(revoked.stream().noneMatch(target.acls::contains), place);
                target.acls.stream()
                        .filter(acl -> source.acls.contains(acl) && random.nextInt(6) == 0)
                        .forEach(revoked::add);
                target.acls.removeAll(revoked);
                verify();
                target.copies.replaceAll((topic, state) -> BruteForceAccess.any(
                        random, List.of(state, state, state, MirrorTopicState.DETACHED, MirrorTopicState.MOVED)));
            }
            return target.copies.size();
        }

        private void sync() {
            Map<String, Set<Use>> before = new TreeMap<>();
            Stream.concat(target.topics.stream(), target.copies.keySet().stream())
                    .forEach(topic -> before.put(topic, here(topic)));
            target.afterEachAcl = () -> before.forEach((topic, old) -> {
                var gained = here(topic);
                gained.removeAll(old);
                assertTrue(
                        gained.isEmpty()
                                || (!target.topics.contains(topic)
                                        && there(topic).containsAll(gained)),
                        place);
            });
            var incoming = new TreeSet<>(BruteForceAccess.NAMES);
            incoming.removeAll(before.keySet());
            var copy = new GuardedAclCopy(target.mirroring(source), incoming);
            copy.apply(changes -> {});
            for (var topic : incoming) {
                boolean isSafe = there(topic).containsAll(here(topic));
                if (copy.heldTopics().contains(topic)) {
                    assertTrue(!copy.findings().isEmpty() && (isHidden || !isSafe), place);
                } else {
                    assertTrue(isSafe, place);
                    target.copies.put(topic, MirrorTopicState.COPYING);
                }
            }
            before.keySet()
                    .removeIf(topic ->
                            !target.topics.contains(topic) && target.copies.get(topic) != MirrorTopicState.MOVED);
            before.forEach((topic, old) -> assertEquals(old, here(topic), place));
        }

        private void verify() {
            var findings = new PermissionCheck(target.mirroring(source)).now(target.copies.keySet());
            boolean asks =
                    findings.stream().anyMatch(finding -> finding.sentence().contains("--allow-everyone"));
            target.copies.forEach((topic, state) -> {
                boolean differs =
                        state == MirrorTopicState.COPYING && !here(topic).equals(there(topic));
                boolean isNamed =
                        findings.stream().anyMatch(finding -> finding.subject().endsWith(" topic:" + topic));
                assertTrue(differs == isNamed || (differs && asks), place);
            });
        }

        private Set<Use> here(String topic) {
            return BruteForceAccess.allowed(target.acls, isTargetOpen, Set.of(), AclCoverage.topic(topic));
        }

        private Set<Use> there(String topic) {
            return BruteForceAccess.allowed(source.acls, isSourceOpen, Set.of(), AclCoverage.topic(topic));
        }
    }
}
