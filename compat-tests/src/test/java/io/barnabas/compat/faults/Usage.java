package io.barnabas.compat.faults;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * The resources of a JVM at one moment, measured from outside.
 *
 * @param details the output of {@code jcmd}, whose histogram of classes shows what has grown
 */
record Usage(Map<Resource, Long> values, String details) {
    private static final Pattern LIVE_BYTES = Pattern.compile("(?m)^Total +\\d+ +(\\d+)$");
    /** How jcmd prints the reserved addresses of a part of the heap or of the code cache. */
    private static final Pattern RESERVED =
            Pattern.compile("\\[0x(\\p{XDigit}+), (?:0x\\p{XDigit}+, )?0x(\\p{XDigit}+)[)\\]]");

    private static final Pattern MAPPING = Pattern.compile("^(\\p{XDigit}+)-\\p{XDigit}+ ");
    private static final Pattern OWN_PAGES = Pattern.compile("^(?:Anonymous|Swap): +(\\d+) kB");

    /** Causes a full garbage collection in the process. */
    static Usage of(long pid, Path scratch) throws IOException {
        var commands = Files.write(
                scratch.resolve("jcmd.txt"), List.of("GC.class_histogram", "GC.heap_info", "Compiler.codecache"));
        var jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd").toString();
        var details = Shell.output(
                List.of(jcmd, "-J-XX:TieredStopAtLevel=1", Long.toString(pid), "-f", commands.toString()));
        var live = LIVE_BYTES.matcher(details);
        if (!live.find()) {
            throw new IOException("jcmd has printed no histogram of classes: " + details);
        }
        var process = Path.of("/proc", Long.toString(pid));
        var values = new EnumMap<Resource, Long>(Resource.class);
        values.put(Resource.HEAP, Long.parseLong(live.group(1)));
        values.put(Resource.NATIVE, nativeBytes(details, Files.readAllLines(process.resolve("smaps"))));
        values.put(Resource.DESCRIPTORS, entries(process.resolve("fd")));
        values.put(Resource.THREADS, entries(process.resolve("task")));
        return new Usage(values, details);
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

    private static long entries(Path directory) throws IOException {
        try (var entries = Files.list(directory)) {
            return entries.count();
        }
    }
}
