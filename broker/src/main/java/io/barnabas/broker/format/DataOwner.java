package io.barnabas.broker.format;

import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

import io.barnabas.broker.config.BrokerConfig;
import io.barnabas.storage.checkpoint.MetaProperties;
import org.slf4j.LoggerFactory;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

/**
 * The user to whom the directories of a node belong. A command that runs with sudo gives this user the files that it
 * has written, because the broker could not use them otherwise. Not thread-safe.
 */
public final class DataOwner {
    private static final String ROOT = "root";

    /**
     * @param top a directory of the node, or the first missing directory on the way to it
     * @param foreign what belonged to other users before the command, such as lost+found
     */
    private record Tree(Path top, PosixFileAttributes owner, Set<Path> foreign) {}

    private final List<Tree> trees = new ArrayList<>();

    private DataOwner() {}

    /** Call it before the command writes anything. */
    public static DataOwner of(BrokerConfig config) {
        var found = new DataOwner();
        for (var dir : directories(config)) {
            var top = dir.toAbsolutePath();
            while (!Files.exists(top) && !Files.exists(top.getParent())) {
                top = top.getParent();
            }
            // The directory itself may be a mount point of root, which the broker may write through its group.
            var identity = dir.resolve(MetaProperties.FILE);
            var owner = attributes(Files.exists(identity) ? identity : Files.exists(top) ? top : top.getParent());
            // Others than root may well set up directories for themselves in one that is shared.
            if (owner.isPresent() && !isRoot(owner.get()) && (isRoot() || Files.exists(identity))) {
                found.trees.add(new Tree(top, owner.get(), foreign(top, owner.get())));
            }
        }
        return found;
    }

    /**
     * Gives the owner what the command has created or replaced.
     *
     * @return a sentence with the remedy for each directory where this was not allowed
     */
    public List<String> receiveNewFiles() {
        var problems = new ArrayList<String>();
        for (var tree : trees) {
            try {
                for (var path : foreign(tree.top, tree.owner)) {
                    if (!tree.foreign.contains(path)) {
                        var view = Files.getFileAttributeView(path, PosixFileAttributeView.class, NOFOLLOW_LINKS);
                        view.setOwner(tree.owner.owner());
                        view.setGroup(tree.owner.group());
                    }
                }
            } catch (IOException e) {
                var user = tree.owner.owner().getName();
                problems.add("The new files in " + tree.top + " could not be given to user " + user + ", who owns the"
                        + " data. Run `chown -R " + user + " " + tree.top + "` before that user starts the broker.");
            }
        }
        return problems;
    }

    /** A broker creates files all the time, so it can only warn. */
    public static void warnIfRoot(BrokerConfig config) {
        if (!isRoot()) {
            return;
        }
        for (var dir : directories(config)) {
            var owner = attributes(dir.resolve(MetaProperties.FILE));
            if (owner.isPresent() && !isRoot(owner.get())) {
                var user = owner.get().owner().getName();
                LoggerFactory.getLogger(DataOwner.class)
                        .warn(
                                "The broker runs as root, but the data in {} belong to user {}. Run `chown -R {} {}`"
                                        + " before that user starts it again.",
                                dir,
                                user,
                                user,
                                dir);
            }
        }
    }

    /** All directories of a node, the one with the cluster metadata first. */
    static Set<Path> directories(BrokerConfig config) {
        var dirs = new LinkedHashSet<Path>();
        dirs.add(config.metadataLogDir());
        dirs.addAll(config.logDirs());
        return dirs;
    }

    private static boolean isRoot() {
        return ROOT.equals(System.getProperty("user.name"));
    }

    private static boolean isRoot(PosixFileAttributes file) {
        return ROOT.equals(file.owner().getName());
    }

    /** Empty if the file cannot be read, which the command reports itself, or if the file system has no owners. */
    private static Optional<PosixFileAttributes> attributes(Path path) {
        try {
            return Optional.of(Files.readAttributes(path, PosixFileAttributes.class));
        } catch (IOException | UnsupportedOperationException e) {
            return Optional.empty();
        }
    }

    /** What belongs to others than the owner. Links are left out, because they may lead to any file of the machine. */
    private static Set<Path> foreign(Path top, PosixFileAttributes owner) {
        var found = new LinkedHashSet<Path>();
        try {
            Files.walkFileTree(top.toRealPath(), new SimpleFileVisitor<>() {
                @Override
                public FileVisitResult preVisitDirectory(Path dir, BasicFileAttributes attributes) throws IOException {
                    return visitFile(dir, attributes);
                }

                @Override
                public FileVisitResult visitFile(Path path, BasicFileAttributes attributes) throws IOException {
                    if (!Files.getOwner(path, NOFOLLOW_LINKS).equals(owner.owner())
                            && (attributes.isDirectory() || (attributes.isRegularFile() && hasOneName(path)))) {
                        found.add(path);
                    }
                    return FileVisitResult.CONTINUE;
                }

                @Override
                public FileVisitResult visitFileFailed(Path path, IOException failure) {
                    return FileVisitResult.CONTINUE;
                }
            });
        } catch (IOException e) {
            // The directory does not exist yet, or a running broker changes it; the command then refuses to write.
        }
        return found;
    }

    private static boolean hasOneName(Path file) throws IOException {
        return Files.getAttribute(file, "unix:nlink", NOFOLLOW_LINKS).equals(1);
    }
}
