package io.barnabas.metadata.image;

import java.util.Collection;

import io.barnabas.protocol.metadata.DelegationTokenRecord;
import org.pcollections.TreePMap;

/**
 * All delegation tokens, including expired ones that have not been swept yet. Their passwords are not stored: they are
 * derived from the token's id. Immutable: callers must not change the records that they get.
 */
public final class TokensImage {
    static final TokensImage EMPTY = new TokensImage(TreePMap.empty(), 0);

    private final TreePMap<String, DelegationTokenRecord> tokens;
    private final long heapBytes;

    private TokensImage(TreePMap<String, DelegationTokenRecord> tokens, long heapBytes) {
        this.tokens = tokens;
        this.heapBytes = heapBytes;
    }

    /** The {@link HeapWeight} of all tokens. */
    public long heapBytes() {
        return heapBytes;
    }

    /** The token with this id; null if there is none. Its principals have the form {@code User:alice}. */
    public DelegationTokenRecord byId(String tokenId) {
        return tokens.get(tokenId);
    }

    /** All tokens, ordered by id. */
    public Collection<DelegationTokenRecord> all() {
        return tokens.values();
    }

    public boolean isEmpty() {
        return tokens.isEmpty();
    }

    TokensImage with(DelegationTokenRecord record) {
        var old = byId(record.tokenId());
        long growth = HeapWeight.of(record) - (old == null ? 0 : HeapWeight.of(old));
        return new TokensImage(tokens.plus(record.tokenId(), record), heapBytes + growth);
    }

    TokensImage without(String tokenId) {
        return tokens.containsKey(tokenId)
                ? new TokensImage(tokens.minus(tokenId), heapBytes - HeapWeight.of(byId(tokenId)))
                : this;
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof TokensImage that && tokens.equals(that.tokens);
    }

    @Override
    public int hashCode() {
        return tokens.hashCode();
    }
}
