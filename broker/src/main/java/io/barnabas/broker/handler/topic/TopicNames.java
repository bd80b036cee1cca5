package io.barnabas.broker.handler.topic;

import java.util.HashSet;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.barnabas.broker.request.RequestContext;
import io.barnabas.broker.request.ResourceType;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.acl.AclOperation;

/** Checks the names of topics. */
final class TopicNames {
    private static final int MAX_LENGTH = 249;

    private TopicNames() {}

    static boolean isLegal(String name) {
        if (name.isEmpty() || name.equals(".") || name.equals("..") || name.length() > MAX_LENGTH) {
            return false;
        }
        for (int i = 0; i < name.length(); i++) {
            if (!isLegal(name.charAt(i))) {
                return false;
            }
        }
        return true;
    }

    private static boolean isLegal(char c) {
        return c >= 'a' && c <= 'z' || c >= 'A' && c <= 'Z' || c >= '0' && c <= '9' || c == '.' || c == '_' || c == '-';
    }

    /** Whether the client may create a topic with this name. */
    static boolean isCreatable(RequestContext context, String name) {
        return context.allowsOnClusterQuietly(AclOperation.CREATE)
                || context.allows(AclOperation.CREATE, ResourceType.TOPIC, name);
    }

    /** The names or ids that a request contains more than once. The controller refuses them. */
    static <T> Set<T> repeated(Stream<T> topics) {
        var seen = new HashSet<T>();
        return topics.filter(topic -> !seen.add(topic)).collect(Collectors.toSet());
    }

    /** The error for a topic that does not exist. */
    static ErrorCode errorOfUnknown(String name) {
        return isLegal(name) ? ErrorCode.UNKNOWN_TOPIC_OR_PARTITION : ErrorCode.INVALID_TOPIC_EXCEPTION;
    }
}
