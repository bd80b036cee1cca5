package io.barnabas.storage.remote;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.function.Consumer;

import io.barnabas.storage.file.Disk;
import io.barnabas.storage.remote.ObjectStore.StoredObject;

/** One page of the files below a folder, in the order of their keys. It enters only the folders of that page. */
final class DirectoryListing {
    private final Disk disk;
    private final Path root;
    private final String afterKey;
    private final Consumer<Path> emptyFolders;
    private final List<StoredObject> page = new ArrayList<>();

    /** @param emptyFolders gets each folder that had no entries */
    DirectoryListing(Disk disk, Path root, String afterKey, Consumer<Path> emptyFolders) {
        this.disk = disk;
        this.root = root;
        this.afterKey = afterKey;
        this.emptyFolders = emptyFolders;
    }

    List<StoredObject> of(String folder) throws IOException {
        visit(folder);
        return page;
    }

    private void visit(String folder) throws IOException {
        var waiting = new TreeSet<String>();
        for (var name : namesIn(root.resolve(folder))) {
            var key = folder + name;
            boolean reachesPage = key.compareTo(afterKey) > 0 || hasKeysOfPage(key + "/");
            if (reachesPage && !key.equals(PendingFiles.FOLDER)) {
                waiting.add(key);
            }
        }
        while (!waiting.isEmpty() && page.size() < ObjectStore.MAX_KEYS) {
            var key = waiting.pollFirst();
            if (key.endsWith("/")) {
                visit(key);
            } else if (disk.isDirectory(root.resolve(key))) {
                // Its turn comes later: "a-b" is greater than "a", but less than "a/b".
                waiting.add(key + "/");
            } else if (key.compareTo(afterKey) > 0) {
                add(key);
            }
        }
    }

    private boolean hasKeysOfPage(String folder) {
        return folder.compareTo(afterKey) > 0 || afterKey.startsWith(folder);
    }

    private List<String> namesIn(Path folder) throws IOException {
        try {
            var names = disk.list(folder);
            if (names.isEmpty()) {
                emptyFolders.accept(folder);
            }
            return names;
        } catch (NoSuchFileException | NotDirectoryException noObjects) {
            return List.of();
        }
    }

    private void add(String key) throws IOException {
        var file = root.resolve(key);
        try {
            page.add(new StoredObject(key, disk.sizeBytes(file)));
        } catch (IOException e) {
            // Others delete objects and create folders during a listing.
            if (!(e instanceof NoSuchFileException) && !disk.isDirectory(file)) {
                throw e;
            }
        }
    }
}
