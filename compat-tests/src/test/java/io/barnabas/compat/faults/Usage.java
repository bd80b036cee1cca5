package io.barnabas.compat.faults;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * The resources of a JVM at one moment, measured from outside.
 *
 * @param details the classes on the heap, the descriptors and the threads, which show what has grown
 */
public record Usage(Map<Resource, Long> values, String details) {
    private static final Pattern LIVE_BYTES = Pattern.compile("(?m)^Total +\\d+ +(\\d+)$");
    /** How jcmd prints the reserved addresses of a part of the heap or of the code cache. */
    private static final Pattern RESERVED =
            Pattern.compile("\\[0x(\\p{XDigit}+), (?:0x\\p{XDigit}+, )?0x(\\p{XDigit}+)[)\\]]");

    private static final Pattern MAPPING = Pattern.compile("^(\\p{XDigit}+)-\\p{XDigit}+ ");
    private static final Pattern OWN_PAGES = Pattern.compile("^(?:Anonymous|Swap): +(\\d+) kB");

    /** Causes a full garbage collection in the process. */
    public static Usage of(long pid, List<Path> logDirs, Path scratch) throws IOException {
        var commands = Files.write(
                scratch.resolve("jcmd.txt"), List.of("GC.class_histogram", "GC.heap_info", "Compiler.codecache"));
        var jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd").toString();
        var details =
                Shell.output(List.of(jcmd, "-J-XX:TieredStopAtLevel=1", Long.toString(pid), "-f", commands.toString()));
        var live = LIVE_BYTES.matcher(details);
        if (!live.find()) {
            throw new IOException("jcmd has printed no histogram of classes: " + details);
        }
        var process = Path.of("/proc", Long.toString(pid));
        var values = new EnumMap<Resource, Long>(Resource.class);
        values.put(Resource.HEAP, Long.parseLong(live.group(1)));
        values.put(Resource.NATIVE, nativeBytes(details, Files.readAllLines(process.resolve("smaps"))));
        var descriptors = describe(
                process.resolve("fd"), link -> Files.readSymbolicLink(link).toString());
        long ofLogs = descriptors.stream()
                .filter(file -> !file.endsWith(" (deleted)"))
                .filter(file -> logDirs.stream().anyMatch(dir -> file.startsWith(dir + "/")))
                .distinct()
                .count();
        var threads = describe(process.resolve("task"), task -> Files.readString(task.resolve("comm"))
                .strip());
        values.put(Resource.DESCRIPTORS, (long) descriptors.size());
        values.put(Resource.NOT_OF_LOGS, descriptors.size() - ofLogs);
        values.put(Resource.THREADS, (long) threads.size());
        return new Usage(
                values,
                details + "\nDescriptors:\n" + String.join("\n", descriptors) + "\n\nThreads:\n"
                        + String.join("\n", threads) + "\n");
    }

    /**
     * Adds up the process's own pages outside the heap and the code cache. Unlike the JVM's own tracking, this includes
     * what native libraries allocate. The code cache is left out, because the compiler fills it for hours at this load.
     */
    static long nativeBytes(String jcmd, List<String> smaps) throws IOException {
        var reserved = RESERVED.matcher(jcmd).results().toList();
        if (reserved.isEmpty()) {
            throw new IOException("jcmd has printed no addresses of the heap");
        }
        long bytes = 0;
        boolean counts = false;
        for (var line : smaps) {
            var mapping = MAPPING.matcher(line);
            var pages = OWN_PAGES.matcher(line);
            if (mapping.find()) {
                long start = address(mapping.group(1));
                counts = reserved.stream()
                        .noneMatch(range -> address(range.group(1)) <= start && start < address(range.group(2)));
            } else if (counts && pages.find()) {
                bytes += Long.parseLong(pages.group(1)) * 1024;
            }
        }
        return bytes;
    }

    private static long address(String hex) {
        return Long.parseUnsignedLong(hex, 16);
    }

    private interface Description {
        String of(Path entry) throws IOException;
    }

    private static List<String> describe(Path directory, Description description) throws IOException {
        var found = new ArrayList<String>();
        try (var entries = Files.newDirectoryStream(directory)) {
            for (var entry : entries) {
                try {
                    found.add(description.of(entry));
                } catch (IOException e) {
                    // A descriptor may be closed, and a thread may end, while the directory is read.
                    if (Files.exists(entry)) {
                        found.add(e.toString());
                    }
                }
            }
        }
        Collections.sort(found);
        return found;
    }
}
