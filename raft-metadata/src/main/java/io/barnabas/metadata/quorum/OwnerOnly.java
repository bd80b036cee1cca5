package io.barnabas.metadata.quorum;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps files from other users of the machine. The metadata holds the keys of SCRAM users and the passwords among
 * dynamic configs. Does nothing on a file system without POSIX permissions.
 */
public final class OwnerOnly {
    private static final Logger LOG = LoggerFactory.getLogger(OwnerOnly.class);
    private static final Set<PosixFilePermission> OF_OTHERS = PosixFilePermissions.fromString("---rwxrwx");

    private OwnerOnly() {}

    /** Opens a file. If this creates it, nobody else can read it at any time. */
    public static FileChannel open(Path file, OpenOption... options) throws IOException {
        return hasPermissions(file)
                ? FileChannel.open(
                        file,
                        Set.of(options),
                        PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")))
                : FileChannel.open(file, options);
    }

    /**
     * Takes all rights to a file, or to a folder and everything in it, from the group and from others. The path need not
     * exist. Only logs a warning if this fails, because a node must also start on files that another user owns.
     */
    public static void restrict(Path path) {
        if (!hasPermissions(path) || !Files.exists(path)) {
            return;
        }
        try (var all = Files.walk(path.toRealPath())) {
            for (var each : all.filter(found -> !Files.isSymbolicLink(found)).toList()) {
                var permissions = Files.getPosixFilePermissions(each);
                if (permissions.removeAll(OF_OTHERS)) {
                    Files.setPosixFilePermissions(each, permissions);
                }
            }
        } catch (IOException | UncheckedIOException e) {
            LOG.warn(
                    "Other users may be able to read {}, which can hold keys and passwords, and this cannot be changed: {}."
                            + " Let its owner run `chmod -R go-rwx` on it",
                    path,
                    e.getMessage());
        }
    }

    private static boolean hasPermissions(Path path) {
        return path.getFileSystem().supportedFileAttributeViews().contains("posix");
    }
}
