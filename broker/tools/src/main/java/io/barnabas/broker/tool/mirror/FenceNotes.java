package io.barnabas.broker.tool.mirror;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

import io.barnabas.broker.client.access.Acl;
import io.barnabas.broker.client.access.Operation;
import io.barnabas.broker.client.access.PatternType;
import io.barnabas.broker.client.access.Permission;
import io.barnabas.broker.client.access.ResourcePattern;
import io.barnabas.broker.client.access.ResourceType;
import io.barnabas.protocol.mirror.MirrorNoteKind;

/**
 * The notes that say which ACLs a cut-over has made at the source. Only those may be removed there, and they must not
 * be copied here.
 */
public final class FenceNotes {
    private static final String PREFIX = MirrorNoteKind.FENCE_ACLS.keyFor("");
    private static final String EVERYBODY = "User:*";

    private FenceNotes() {}

    /** Keeps producers from a topic. Markers and super users still pass. */
    public static Acl deny(String topic) {
        return new Acl(literal(topic), EVERYBODY, Acl.WILDCARD, Operation.WRITE, Permission.DENY);
    }

    /** Keeps a topic open to readers if it was so only because it had no ACL. */
    public static Acl allow(String topic) {
        return new Acl(literal(topic), EVERYBODY, Acl.WILDCARD, Operation.ALL, Permission.ALLOW);
    }

    private static ResourcePattern literal(String topic) {
        return new ResourcePattern(ResourceType.TOPIC, topic, PatternType.LITERAL);
    }

    public static String key(String topic) {
        return PREFIX + topic;
    }

    /** The note for a topic. An ACL that the source had before is not ours. */
    public static String value(boolean makesAllow, boolean makesDeny) {
        return MirrorNoteKind.text(
                MirrorNoteKind.FENCE_ACLS.about("").madeAllowAcl(makesAllow).madeDenyAcl(makesDeny));
    }

    /** Our ACLs on all topics. */
    public static Set<Acl> acls(Map<String, String> notes) {
        var acls = new TreeSet<>(Acl.ORDER);
        notes.keySet().stream()
                .filter(key -> key.startsWith(PREFIX))
                .forEach(key -> acls.addAll(acls(notes, key.substring(PREFIX.length()))));
        return acls;
    }

    /** Our ACLs on one topic. */
    public static List<Acl> acls(Map<String, String> notes, String topic) {
        var note = MirrorNoteKind.parse(key(topic), notes.get(key(topic)));
        var acls = new ArrayList<Acl>();
        if (note.madeAllowAcl()) {
            acls.add(allow(topic));
        }
        if (note.madeDenyAcl()) {
            acls.add(deny(topic));
        }
        return acls;
    }
}
