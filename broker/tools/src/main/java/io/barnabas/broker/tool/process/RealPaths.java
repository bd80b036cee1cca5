package io.barnabas.broker.tool.process;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;

/** Compares paths by the file that they lead to, and not by their text. */
public final class RealPaths {
    private RealPaths() {}

    /** Follows the links in an absolute path, as far as it exists. */
    public static Path real(Path path) {
        try {
            return path.toRealPath();
        } catch (IOException missing) {
            return path.getParent() == null
                    ? path
                    : real(path.getParent()).resolve(path.getFileName()).normalize();
        }
    }

    /** Whether two absolute paths lead to the same file, or would if it existed. */
    public static boolean areSame(Path one, Path other) {
        return areSameFile(one, other) || real(one).equals(real(other));
    }

    static boolean areSameFile(Path one, Path other) {
        try {
            return Files.isSameFile(one, other);
        } catch (IOException missing) {
            return false;
        }
    }

    /** Joins paths as log.dirs does. */
    public static String inWords(List<Path> paths) {
        return paths.stream().map(Path::toString).collect(Collectors.joining(","));
    }
}
