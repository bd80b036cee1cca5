package io.barnabas.broker.tool.mirror;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

import io.barnabas.protocol.acl.AclBinding;
import io.barnabas.protocol.acl.AclOperation;
import io.barnabas.protocol.acl.AclPermission;
import io.barnabas.protocol.acl.AclResourceType;
import io.barnabas.protocol.acl.PatternType;
import io.barnabas.protocol.acl.ResourcePattern;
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
    public static AclBinding deny(String topic) {
        return new AclBinding(literal(topic), EVERYBODY, AclBinding.WILDCARD, AclOperation.WRITE, AclPermission.DENY);
    }

    /** Keeps a topic open to readers if it was so only because it had no ACL. */
    public static AclBinding allow(String topic) {
        return new AclBinding(literal(topic), EVERYBODY, AclBinding.WILDCARD, AclOperation.ALL, AclPermission.ALLOW);
    }

    private static ResourcePattern literal(String topic) {
        return new ResourcePattern(AclResourceType.TOPIC, topic, PatternType.LITERAL);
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
    public static Set<AclBinding> acls(Map<String, String> notes) {
        var acls = new TreeSet<>(AclBinding.ORDER);
        notes.keySet().stream()
                .filter(key -> key.startsWith(PREFIX))
                .forEach(key -> acls.addAll(acls(notes, key.substring(PREFIX.length()))));
        return acls;
    }

    /** Our ACLs on one topic. */
    public static List<AclBinding> acls(Map<String, String> notes, String topic) {
        var note = MirrorNoteKind.parse(key(topic), notes.get(key(topic)));
        var acls = new ArrayList<AclBinding>();
        if (note.madeAllowAcl()) {
            acls.add(allow(topic));
        }
        if (note.madeDenyAcl()) {
            acls.add(deny(topic));
        }
        return acls;
    }
}
