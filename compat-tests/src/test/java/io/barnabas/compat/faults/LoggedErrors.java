package io.barnabas.compat.faults;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/** Reads the output of a node or a command as it grows, and finds the errors that no fault explains. */
public final class LoggedErrors {
    private static final Pattern ERROR =
            Pattern.compile("^\\[[^\\]]+\\] (ERROR|FATAL) |^Exception in thread|OutOfMemoryError");
    private static final Pattern OF_FULL_DISK = Pattern.compile("No space left|until there is space");
    private static final Pattern OF_FAILED_DISK =
            Pattern.compile("(?i)log director(y|ies)|Read-only file system|Input/output error");
    /** What follows if the metadata log is written before its node has stopped. These lines do not repeat the cause. */
    private static final Pattern OF_FAILED_QUORUM =
            Pattern.compile("fail to appendEntries|can no longer follow the cluster metadata");

    private final Path log;
    private long position;

    public LoggedErrors(Path log) {
        this.log = log;
    }

    /** Returns the errors since the last call, of a node that had no fault. */
    public List<String> next() throws IOException {
        return next(Optional.empty());
    }

    /** Returns the unexplained errors since the last call, given the fault that this node had meanwhile. */
    List<String> next(Optional<NodeFault> fault) throws IOException {
        byte[] bytes;
        try (var in = Files.newInputStream(log)) {
            in.skipNBytes(position);
            bytes = in.readAllBytes();
        }
        // The node may be in the middle of a line.
        int end = bytes.length;
        while (end > 0 && bytes[end - 1] != '\n') {
            end--;
        }
        position += end;
        return new String(bytes, 0, end, StandardCharsets.UTF_8)
                .lines()
                .filter(line -> ERROR.matcher(line).find())
                .filter(line -> fault.isEmpty() || !explains(fault.get(), line))
                .toList();
    }

    /** Only a disk is a reason for an error. Nodes must take the loss of other nodes as normal. */
    private static boolean explains(NodeFault fault, String error) {
        return switch (fault) {
            case FULL_DISK -> OF_FULL_DISK.matcher(error).find();
            case FAILING_DISK ->
                OF_FAILED_DISK.matcher(error).find()
                        || OF_FAILED_QUORUM.matcher(error).find();
            case KILL, PAUSE, CUT, MUTE, RESTART -> false;
        };
    }
}
