package io.barnabas.junit.inside;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.stream.Stream;

import io.barnabas.broker.client.fault.RuleWords;
import io.barnabas.broker.client.fault.StateFaults;
import io.barnabas.broker.fault.ActiveRule;
import io.barnabas.broker.fault.ActiveRules;
import io.barnabas.junit.bridge.EmbeddedFaults;
import io.barnabas.protocol.ApiException;
import io.barnabas.protocol.TopicPartition;

/**
 * Gives the brokers their rules directly, so that this works with any security settings and during any fault. It keeps
 * the rules and their counts for nodes that restart.
 */
final class ClusterFaults implements EmbeddedFaults {
    private final List<EmbeddedNode> brokers;
    private final SecuritySetup security;
    private final List<SpreadRule> open = new ArrayList<>();

    ClusterFaults(List<EmbeddedNode> brokers, SecuritySetup security) {
        this.brokers = brokers;
        this.security = security;
    }

    @Override
    public List<String> wordsOf(String rule) {
        return RuleWords.split(rule);
    }

    @Override
    public synchronized AddedRule add(List<String> words) {
        // A node that another thread has just restarted must not give out the id of an open rule.
        spreadOpenRules();
        var first = running().get(0);
        var rules = first.faultRules()
                .orElseThrow(() -> new IllegalStateException("This cluster has test.faults.enable=false."));
        int unusedId = 1 + runningRules().mapToInt(ActiveRules::lastId).max().orElse(0);
        var rule = new SpreadRule(words, first.id(), rules.add(words, unusedId, true));
        open.add(rule);
        try {
            rule.spread();
        } catch (IllegalArgumentException e) {
            rule.remove();
            throw e;
        }
        return rule;
    }

    /** Gives the open rules to the brokers that have started since they were added. */
    synchronized void spreadOpenRules() {
        open.forEach(SpreadRule::spread);
    }

    @Override
    public synchronized void clear() {
        open.clear();
        runningRules().forEach(rules -> rules.all().forEach(rule -> rules.remove(rule.id())));
    }

    @Override
    public int moveLeader(String topic, int partition) {
        return change(faults -> faults.moveLeader(new TopicPartition(topic, partition)));
    }

    @Override
    public void evictMembers(String group) {
        change(faults -> faults.evictMembers(group));
    }

    @Override
    public void fenceProducer(String transactionalId) {
        change(faults -> {
            faults.fenceProducer(transactionalId);
            return null;
        });
    }

    private <T> T change(Function<StateFaults, T> action) {
        var address = running().get(0).address();
        // That broker may not know a new topic or leader yet.
        new MetadataPropagation(brokers).agreed();
        try (var client = security.connectAsAdmin(address)) {
            return action.apply(new StateFaults(client));
        } catch (ApiException e) {
            throw new IllegalStateException(e.getMessage(), e);
        }
    }

    private List<EmbeddedNode> running() {
        var running = brokers.stream().filter(EmbeddedNode::isRunning).toList();
        if (running.isEmpty()) {
            throw new IllegalStateException("A fault needs a running node, but all are stopped.");
        }
        return running;
    }

    private Stream<ActiveRules> runningRules() {
        return brokers.stream().flatMap(node -> node.faultRules().stream());
    }

    /** One rule, with its copy on each broker. */
    private final class SpreadRule implements AddedRule {
        private final List<String> words;
        private final ActiveRule first;
        private final Map<Integer, ActiveRule> byNode = new ConcurrentHashMap<>();

        SpreadRule(List<String> words, int node, ActiveRule first) {
            this.words = words;
            this.first = first;
            byNode.put(node, first);
        }

        void spread() {
            for (var node : brokers) {
                node.faultRules().ifPresent(rules -> {
                    var copy = byNode.computeIfAbsent(node.id(), id -> rules.add(words, first.id(), false));
                    if (!rules.all().contains(copy)) {
                        rules.adopt(copy);
                    }
                });
            }
        }

        @Override
        public long hits() {
            return byNode.values().stream().mapToLong(ActiveRule::hits).sum();
        }

        @Override
        public void remove() {
            synchronized (ClusterFaults.this) {
                if (open.remove(this)) {
                    runningRules().forEach(rules -> rules.remove(first.id()));
                }
            }
        }

        @Override
        public String toString() {
            return first.toString();
        }
    }
}
