package io.barnabas.broker.objectstore.s3;

import java.util.HashMap;
import java.util.List;
import java.util.function.Supplier;

/**
 * Keeps the SDK out of {@code ~/.aws}. While it builds a client, it parses the files there even if it was given others,
 * and fails if one is malformed. Only system properties move these files.
 */
final class HiddenProfiles {
    private static final List<String> PROPERTIES = List.of("aws.configFile", "aws.sharedCredentialsFile");

    private HiddenProfiles() {}

    /** Restores the properties afterwards, because a plugin may have an SDK of its own. */
    static synchronized <T> T during(Supplier<T> build) {
        var before = new HashMap<String, String>();
        // The SDK ignores what is no file.
        PROPERTIES.forEach(name -> before.put(name, System.setProperty(name, System.getProperty("java.home"))));
        try {
            return build.get();
        } finally {
            before.forEach((name, value) -> {
                if (value == null) {
                    System.clearProperty(name);
                } else {
                    System.setProperty(name, value);
                }
            });
        }
    }

    /** Runs code that must find the real files, also while another store builds its client. */
    static synchronized <T> T outside(Supplier<T> lookup) {
        return lookup.get();
    }
}
