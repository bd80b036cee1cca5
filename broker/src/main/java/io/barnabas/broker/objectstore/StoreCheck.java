package io.barnabas.broker.objectstore;

import java.io.IOException;
import java.util.Arrays;
import java.util.List;

import io.barnabas.storage.remote.NoSuchObjectException;
import io.barnabas.storage.remote.ObjectStore;

import static java.nio.charset.StandardCharsets.UTF_8;

/** Tries a store with one small object, so that a wrong setting shows before the first upload. */
public final class StoreCheck {
    private static final byte[] CONTENT = "Barnabas checks its store with this object.\n".getBytes(UTF_8);
    private static final String NO_STORE = " Check that " + StoreKeys.URL + " and " + StoreKeys.ENDPOINT
            + " name a store that shows each change at once, and no cache.";

    private StoreCheck() {}

    private interface Step {
        void run() throws IOException;
    }

    /**
     * Blocks for several calls of the store.
     *
     * @param probeKey nobody else may use it meanwhile. Its folder is listed up to it, and so should be small
     * @throws IOException names the step that has failed, and what to correct
     */
    public static void run(ObjectStore store, String probeKey) throws IOException {
        step("write", () -> store.put(probeKey, CONTENT));
        try {
            step("read", () -> read(store, probeKey));
            step("list", () -> list(store, probeKey));
        } catch (IOException e) {
            try {
                store.delete(List.of(probeKey));
            } catch (IOException alsoFailed) {
                e.addSuppressed(alsoFailed);
            }
            throw e;
        }
        step("delete", () -> delete(store, probeKey));
    }

    private static void step(String verb, Step step) throws IOException {
        try {
            step.run();
        } catch (IOException e) {
            throw new IOException("The check of the store could not " + verb + " its probe. " + e.getMessage(), e);
        }
    }

    private static void read(ObjectStore store, String key) throws IOException {
        try {
            if (!Arrays.equals(CONTENT, store.get(key, CONTENT.length))) {
                throw new IOException("The store has returned other bytes than it got." + NO_STORE);
            }
        } catch (NoSuchObjectException e) {
            throw new IOException("The store has accepted " + key + ", but does not have it." + NO_STORE, e);
        }
    }

    private static void list(ObjectStore store, String key) throws IOException {
        var folder = key.substring(0, key.lastIndexOf('/') + 1);
        var page = store.list(folder, "");
        while (page.stream().noneMatch(object -> object.key().equals(key))) {
            if (page.isEmpty()) {
                throw new IOException("The listing lacks " + key + "." + NO_STORE);
            }
            page = store.list(folder, page.get(page.size() - 1).key());
        }
    }

    /** The read also shows that a missing object can be told from a missing permission. */
    private static void delete(ObjectStore store, String key) throws IOException {
        store.delete(List.of(key));
        try {
            store.get(key, CONTENT.length);
        } catch (NoSuchObjectException deleted) {
            return;
        }
        throw new IOException("The store still has " + key + "." + NO_STORE);
    }
}
