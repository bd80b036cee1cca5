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
            } else if (disk.isDirectory(root.resolve(key)) || !addUnlessFolder(key)) {
                // Its turn comes later: "a-b" is greater than "a", but less than "a/b".
                waiting.add(key + "/");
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

    /** Returns false for a folder, which an earlier look has missed if it is new, or if the file system failed then. */
    private boolean addUnlessFolder(String key) throws IOException {
        var file = root.resolve(key);
        try {
            long sizeBytes = disk.sizeBytes(file);
            if (key.compareTo(afterKey) > 0) {
                page.add(new StoredObject(key, sizeBytes));
            }
        } catch (NoSuchFileException deleted) {
            // Others delete objects during a listing.
        } catch (IOException e) {
            if (disk.isDirectory(file)) {
                return false;
            }
            throw e;
        }
        return true;
    }
}
