package io.barnabas.junit.bridge;

import java.util.List;

/** The faults of a cluster. {@code Barnabas} describes the methods. */
public interface EmbeddedFaults {
    List<String> wordsOf(String rule);

    AddedRule add(List<String> words);

    void clear();

    int moveLeader(String topic, int partition);

    void evictMembers(String group);

    void fenceProducer(String transactionalId);

    /** A rule on all brokers. */
    interface AddedRule {
        long hits();

        /** Does nothing the second time. */
        void remove();
    }
}
