package io.barnabas.storage.remote;

import java.io.IOException;

/**
 * The keys that all stores take. A key may have been read from a damaged object, so a bad one is a failure of the call,
 * and not a bug.
 */
public final class ObjectKeys {
    private ObjectKeys() {}

    /** Whether a key means the same as a path and in a URL, and stays below the prefix of the store. */
    public static boolean isValid(String key) {
        for (var name : key.split("/", -1)) {
            if (name.isEmpty() || name.equals(".") || name.equals("..")) {
                return false;
            }
        }
        return key.chars().noneMatch(c -> c == '\\' || Character.isISOControl(c));
    }

    public static void check(String key) throws IOException {
        if (!isValid(key)) {
            throw new IOException("'" + key + "' is not a valid key of an object");
        }
    }

    /** A folder ends with a slash. The empty one is the whole store. */
    public static void checkFolder(String folder) throws IOException {
        if (!folder.isEmpty() && !(folder.endsWith("/") && isValid(folder.substring(0, folder.length() - 1)))) {
            throw new IOException("'" + folder + "' is not a valid folder of objects");
        }
    }
}
