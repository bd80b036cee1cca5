package io.barnabas.protocol.mirror;

import java.util.ArrayList;
import java.util.OptionalLong;
import java.util.regex.Pattern;

import io.barnabas.protocol.message.AlterShareGroupOffsetsRequest;
import io.barnabas.protocol.message.AlterShareGroupOffsetsRequest.AlterShareGroupOffsetsRequestTopic;

/**
 * A copied group offset carries the turn of its command as the member id. So the coordinator can refuse a command that
 * stalled before a cut-over, and would rewind the group after it.
 */
public final class MirrorCommits {
    /** The member id of a late commit that is brought here. It is refused if it would rewind its group. */
    public static final String ONLY_FORWARD = "barnabas-mirror-only-forward";

    private static final String PREFIX = "barnabas-mirror-turn-";
    private static final Pattern MEMBER_ID = Pattern.compile(PREFIX + "([0-9]{1,18})");

    private MirrorCommits() {}

    public static String memberId(long turn) {
        return PREFIX + turn;
    }

    /** Empty for the commits of everybody else. */
    public static OptionalLong turnOf(String memberId) {
        if (!memberId.startsWith(PREFIX)) {
            return OptionalLong.empty();
        }
        var match = MEMBER_ID.matcher(memberId);
        return match.matches() ? OptionalLong.of(Long.parseLong(match.group(1))) : OptionalLong.empty();
    }

    /** This request has no member id, so a topic without partitions carries it. That changes nothing at any broker. */
    public static AlterShareGroupOffsetsRequest marked(AlterShareGroupOffsetsRequest request, String memberId) {
        var topics = new ArrayList<>(request.topics());
        topics.add(0, new AlterShareGroupOffsetsRequestTopic().topicName(memberId));
        return request.topics(topics);
    }

    /** The member id that {@link #marked} has added; empty if there is none. */
    public static String markOf(AlterShareGroupOffsetsRequest request) {
        var topics = request.topics();
        return topics.isEmpty() || !topics.get(0).partitions().isEmpty()
                ? ""
                : topics.get(0).topicName();
    }
}
