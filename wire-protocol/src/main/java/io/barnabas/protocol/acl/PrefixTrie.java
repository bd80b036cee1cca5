package io.barnabas.protocol.acl;

import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/**
 * An immutable map with strings as keys that can also list the prefixes of a string. A look-up allocates nothing, and
 * its time depends on the length of the string. A change shares most nodes with the earlier map. No method is
 * recursive, because clients choose the keys and with them the depth.
 */
final class PrefixTrie<V> {
    private static final PrefixTrie<Object> EMPTY = new PrefixTrie<>("", null, new char[0], new Object[0]);

    /** The beginning that all keys in this node have in common. */
    private final String prefix;

    private final V value;
    /** For each child, the character that follows {@link #prefix}, in ascending order. */
    private final char[] branches;

    private final Object[] children;

    private PrefixTrie(String prefix, V value, char[] branches, Object[] children) {
        this.prefix = prefix;
        this.value = value;
        this.branches = branches;
        this.children = children;
    }

    @SuppressWarnings("unchecked")
    static <V> PrefixTrie<V> empty() {
        return (PrefixTrie<V>) EMPTY;
    }

    boolean isEmpty() {
        return value == null && children.length == 0;
    }

    /** The value of this node's own key; null if it has none. */
    V value() {
        return value;
    }

    /** The next node whose key is a prefix of this text, or the whole text; null if there is none. */
    PrefixTrie<V> towards(String text) {
        var child = branchOf(text);
        int from = prefix.length() + 1;
        return child != null && text.regionMatches(from, child.prefix, from, child.prefix.length() - from)
                ? child
                : null;
    }

    /** The value of a key; null if it has none. */
    V get(String key) {
        var node = this;
        while (node != null && node.prefix.length() < key.length()) {
            node = node.towards(key);
        }
        return node == null ? null : node.value;
    }

    boolean anyMatch(Predicate<V> test) {
        var left = new ArrayDeque<PrefixTrie<V>>();
        for (var node = this; node != null; node = left.poll()) {
            if (node.value != null && test.test(node.value)) {
                return true;
            }
            for (int i = 0; i < node.children.length; i++) {
                left.push(node.child(i));
            }
        }
        return false;
    }

    /**
     * Returns the map in which a key has another value.
     *
     * @param change gets the value and returns the new one; null means none
     */
    PrefixTrie<V> update(String key, UnaryOperator<V> change) {
        var above = new ArrayDeque<PrefixTrie<V>>();
        var node = this;
        while (node.prefix.length() < key.length()) {
            above.push(node);
            node = node.stepTo(key);
        }
        node = new PrefixTrie<>(node.prefix, change.apply(node.value), node.branches, node.children);
        while (!above.isEmpty()) {
            node = above.pop().withChild(key, node.compacted());
        }
        return node;
    }

    /** Like {@link #towards}, but makes the node if it is missing. */
    private PrefixTrie<V> stepTo(String key) {
        var child = branchOf(key);
        if (child == null) {
            return new PrefixTrie<>(key, null, EMPTY.branches, EMPTY.children);
        }
        int common = prefix.length() + 1;
        int most = Math.min(key.length(), child.prefix.length());
        while (common < most && key.charAt(common) == child.prefix.charAt(common)) {
            common++;
        }
        return common == child.prefix.length()
                ? child
                : new PrefixTrie<>(
                        key.substring(0, common), null, new char[] {child.prefix.charAt(common)}, new Object[] {child});
    }

    /** Only the root may have neither a value nor several children. */
    private PrefixTrie<V> compacted() {
        if (value != null || children.length > 1) {
            return this;
        }
        return children.length == 0 ? null : child(0);
    }

    /** Replaces the child that leads to a key, or removes it if the new one is null. */
    private PrefixTrie<V> withChild(String key, PrefixTrie<V> child) {
        char branch = key.charAt(prefix.length());
        int found = Arrays.binarySearch(branches, branch);
        int before = found < 0 ? -found - 1 : found;
        int after = children.length - before - (found < 0 ? 0 : 1);
        int size = before + (child == null ? 0 : 1) + after;
        var newBranches = Arrays.copyOf(branches, size);
        var newChildren = Arrays.copyOf(children, size);
        System.arraycopy(branches, branches.length - after, newBranches, size - after, after);
        System.arraycopy(children, children.length - after, newChildren, size - after, after);
        if (child != null) {
            newBranches[before] = branch;
            newChildren[before] = child;
        }
        return new PrefixTrie<>(prefix, value, newBranches, newChildren);
    }

    private PrefixTrie<V> branchOf(String text) {
        int found = text.length() > prefix.length() ? Arrays.binarySearch(branches, text.charAt(prefix.length())) : -1;
        return found < 0 ? null : child(found);
    }

    @SuppressWarnings("unchecked")
    private PrefixTrie<V> child(int index) {
        return (PrefixTrie<V>) children[index];
    }
}
