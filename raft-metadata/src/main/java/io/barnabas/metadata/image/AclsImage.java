package io.barnabas.metadata.image;

import java.util.Collection;
import java.util.Map;
import java.util.stream.Stream;

import io.barnabas.protocol.Uuid;
import io.barnabas.protocol.acl.AclBinding;
import io.barnabas.protocol.metadata.AccessControlEntryRecord;
import org.pcollections.HashPMap;
import org.pcollections.HashTreePMap;
import org.pcollections.TreePMap;

/** All ACLs. Immutable. */
public final class AclsImage {
    static final AclsImage EMPTY = new AclsImage(TreePMap.empty(), HashTreePMap.empty(), 0);

    private final TreePMap<Uuid, AclBinding> byId;
    /** How many ids each ACL has. Controllers give it only one. */
    private final HashPMap<AclBinding, Integer> copies;

    private final long heapBytes;

    private AclsImage(TreePMap<Uuid, AclBinding> byId, HashPMap<AclBinding, Integer> copies, long heapBytes) {
        this.byId = byId;
        this.copies = copies;
        this.heapBytes = heapBytes;
    }

    /** The {@link HeapWeight} of all ACLs. */
    public long heapBytes() {
        return heapBytes;
    }

    /** The ACLs, ordered by id. An ACL remains the same object until it is removed. Unmodifiable. */
    public Map<Uuid, AclBinding> byId() {
        return byId;
    }

    public Collection<AclBinding> all() {
        return byId.values();
    }

    public boolean contains(AclBinding acl) {
        return copies.containsKey(acl);
    }

    public int size() {
        return byId.size();
    }

    public boolean isEmpty() {
        return byId.isEmpty();
    }

    AclsImage with(AccessControlEntryRecord record) {
        var rest = without(record.id());
        var acl = AclBinding.of(record);
        return new AclsImage(
                rest.byId.plus(record.id(), acl),
                rest.copies.plus(acl, rest.copies.getOrDefault(acl, 0) + 1),
                rest.heapBytes + HeapWeight.of(acl));
    }

    AclsImage without(Uuid id) {
        var acl = byId.get(id);
        if (acl == null) {
            return this;
        }
        int left = copies.get(acl) - 1;
        return new AclsImage(
                byId.minus(id), left == 0 ? copies.minus(acl) : copies.plus(acl, left), heapBytes - HeapWeight.of(acl));
    }

    Stream<AccessControlEntryRecord> records() {
        return byId.entrySet().stream().map(entry -> entry.getValue().toRecord(entry.getKey()));
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof AclsImage that && byId.equals(that.byId);
    }

    @Override
    public int hashCode() {
        return byId.hashCode();
    }
}
