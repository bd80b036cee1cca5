package io.barnabas.broker.tool.script;

import java.util.Locale;

import io.barnabas.protocol.ApiException;
import io.barnabas.protocol.ErrorCode;

/** Some of Kafka's scripts print an error with the name of its Java class, and other scripts look for that. */
final class JavaErrors {
    private JavaErrors() {}

    static String describe(ApiException e) {
        return name(e.error()) + ": " + e.getMessage();
    }

    static String describe(ErrorCode error) {
        return name(error) + ": " + error.message();
    }

    private static String name(ErrorCode error) {
        if (error == ErrorCode.NON_EMPTY_GROUP) {
            return "org.apache.kafka.common.errors.GroupNotEmptyException";
        }
        var name = new StringBuilder("org.apache.kafka.common.errors.");
        for (var word : error.name()
                .replaceFirst("(AUTHORIZATION|AUTHENTICATION)_FAILED", "$1")
                .split("_", -1)) {
            name.append(word.charAt(0)).append(word.substring(1).toLowerCase(Locale.ROOT));
        }
        return name.append("Exception").toString();
    }
}
