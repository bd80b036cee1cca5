package io.barnabas.broker.fault;

import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.IntPredicate;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The rules of one broker, which it keeps only in memory. The lower an id is, the older is the rule. Any thread. */
public final class ActiveRules {
    private static final Logger LOG = LoggerFactory.getLogger(ActiveRules.class);
    private static final int MAX_RULES = 100;

    private final IntPredicate isBroker;
    private final SortedMap<Integer, ActiveRule> byId = new ConcurrentSkipListMap<>();
    private int lastId;

    public ActiveRules(IntPredicate isBroker) {
        this.isBroker = isBroker;
    }

    /**
     * Adds a rule.
     *
     * @param mayRaiseId true for the first broker that gets the rule. It orders those that are added at the same time
     * @throws IllegalArgumentException with a sentence for the user
     */
    public synchronized ActiveRule add(List<String> words, int id, boolean mayRaiseId) {
        var parsed = FaultRuleParser.parse(words);
        var node = parsed.selectors().node();
        if (node != null && !isBroker.test(node)) {
            throw new IllegalArgumentException("The cluster has no broker " + node + ".");
        }
        var rule = new ActiveRule(mayRaiseId ? Math.max(id, lastId + 1) : id, parsed);
        adopt(rule);
        return rule;
    }

    /** Adds a rule with its counts, such as one that this node had before a restart in the same JVM. */
    public synchronized void adopt(ActiveRule rule) {
        if (byId.size() >= MAX_RULES) {
            throw new IllegalArgumentException(
                    "A broker has at most " + MAX_RULES + " rules, including those that have fired. Remove some.");
        }
        if (byId.putIfAbsent(rule.id(), rule) != null) {
            throw new IllegalArgumentException("Another rule has just got the id " + rule.id() + ". Try again.");
        }
        lastId = Math.max(lastId, rule.id());
        LOG.info("{} was added", rule);
    }

    /** Lets the requests go on that the rule holds or delays. An unknown id is ignored. */
    public void remove(int id) {
        var rule = byId.remove(id);
        if (rule != null) {
            rule.remove();
            LOG.info("{} was removed. Hits: {}", rule, rule.hits());
        }
    }

    public synchronized int lastId() {
        return lastId;
    }

    /** Oldest first. */
    public Collection<ActiveRule> all() {
        return Collections.unmodifiableCollection(byId.values());
    }
}
