package io.barnabas.metadata.image;

import java.util.Collection;
import java.util.Set;
import java.util.stream.Stream;

import io.barnabas.protocol.metadata.UserScramCredentialRecord;
import org.pcollections.TreePMap;

/** The SCRAM credentials of all users. Immutable: callers must not change the records that they get. */
public final class ScramImage {
    static final ScramImage EMPTY = new ScramImage(TreePMap.empty(), 0);

    private final TreePMap<String, TreePMap<Byte, UserScramCredentialRecord>> users;
    private final long heapBytes;

    private ScramImage(TreePMap<String, TreePMap<Byte, UserScramCredentialRecord>> users, long heapBytes) {
        this.users = users;
        this.heapBytes = heapBytes;
    }

    /** The {@link HeapWeight} of all credentials. */
    public long heapBytes() {
        return heapBytes;
    }

    /**
     * The credential of a user; null if there is none.
     *
     * @param mechanism 1 for SCRAM-SHA-256, 2 for SCRAM-SHA-512
     */
    public UserScramCredentialRecord credential(String user, byte mechanism) {
        return byMechanism(user).get(mechanism);
    }

    /** The credentials of a user, ordered by mechanism; empty for an unknown user. */
    public Collection<UserScramCredentialRecord> credentials(String user) {
        return byMechanism(user).values();
    }

    /** The names of the users that have a credential, sorted. */
    public Set<String> users() {
        return users.keySet();
    }

    public boolean isEmpty() {
        return users.isEmpty();
    }

    private TreePMap<Byte, UserScramCredentialRecord> byMechanism(String user) {
        return users.getOrDefault(user, TreePMap.empty());
    }

    ScramImage with(UserScramCredentialRecord record) {
        var credentials = byMechanism(record.name()).plus(record.mechanism(), record);
        var old = credential(record.name(), record.mechanism());
        long growth = HeapWeight.of(record) - (old == null ? 0 : HeapWeight.of(old));
        return new ScramImage(users.plus(record.name(), credentials), heapBytes + growth);
    }

    ScramImage without(String user, byte mechanism) {
        if (credential(user, mechanism) == null) {
            return this;
        }
        var left = byMechanism(user).minus(mechanism);
        return new ScramImage(
                left.isEmpty() ? users.minus(user) : users.plus(user, left),
                heapBytes - HeapWeight.of(credential(user, mechanism)));
    }

    Stream<UserScramCredentialRecord> records() {
        return users.values().stream().flatMap(credentials -> credentials.values().stream());
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof ScramImage that && users.equals(that.users);
    }

    @Override
    public int hashCode() {
        return users.hashCode();
    }
}
