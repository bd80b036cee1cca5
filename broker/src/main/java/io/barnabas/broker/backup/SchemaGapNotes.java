package io.barnabas.broker.backup;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import io.barnabas.protocol.tier.BackupName;
import io.barnabas.protocol.tier.StoreLayout;
import io.barnabas.storage.remote.ObjectStore;

/**
 * Tells later restores how many gaps in the ids of schemas a restore has counted. Its cluster may be lost before its
 * first backup, and the same backup would then give out the same ids again. The methods block.
 */
record SchemaGapNotes(ObjectStore store) {
    private static final String PREFIX = "schema-gaps-";
    private static final Pattern KEY = Pattern.compile(StoreLayout.BACKUPS + "([^/]+)/" + PREFIX + "(\\d{1,6})");

    void write(StoreLayout own, int gaps, BackupName restored) throws IOException {
        store.put(own.backups() + PREFIX + gaps, restored.key().getBytes(StandardCharsets.UTF_8));
    }

    /** The highest count of each cluster that has one. */
    Map<StoreLayout, Integer> read() throws IOException {
        var highest = new LinkedHashMap<StoreLayout, Integer>();
        store.list(StoreLayout.BACKUPS, page -> {
            page.stream()
                    .map(object -> KEY.matcher(object.key()))
                    .filter(Matcher::matches)
                    .forEach(key ->
                            highest.merge(new StoreLayout(key.group(1)), Integer.parseInt(key.group(2)), Math::max));
            return true;
        });
        return highest;
    }
}
