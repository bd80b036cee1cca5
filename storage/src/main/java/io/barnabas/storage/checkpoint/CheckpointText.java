package io.barnabas.storage.checkpoint;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

import io.barnabas.storage.file.Disk;

/**
 * Reads and writes the text format that Kafka's checkpoint files share: a line with version 0, a line with the number
 * of entries, then one line per entry, with fields separated by white space.
 */
public final class CheckpointText {
    private static final String VERSION = "0";
    private static final int HEADER_LINES = 2;
    private static final Pattern SPACE = Pattern.compile("\\s+");

    private CheckpointText() {}

    /**
     * Returns the fields of each entry; none if the file is absent or empty, as in a new directory.
     *
     * @throws DamagedFileException if the file is not a valid checkpoint
     */
    public static List<String[]> read(Disk disk, Path file, int fieldsPerEntry) throws IOException {
        byte[] bytes;
        try {
            bytes = disk.readAll(file);
        } catch (NoSuchFileException e) {
            return List.of();
        }
        var lines = new String(bytes, StandardCharsets.UTF_8).lines().toList();
        if (lines.isEmpty()) {
            return List.of();
        }
        if (!lines.get(0).equals(VERSION)) {
            throw damaged(file, "its first line should be the version " + VERSION + ", but is '" + lines.get(0) + "'");
        }
        if (lines.size() < HEADER_LINES) {
            return List.of();
        }
        long stated = number(file, lines.get(1));
        if (stated != lines.size() - HEADER_LINES) {
            throw damaged(file, "it states " + stated + " entries, but has " + (lines.size() - HEADER_LINES));
        }
        var entries = new ArrayList<String[]>(lines.size() - HEADER_LINES);
        for (var line : lines.subList(HEADER_LINES, lines.size())) {
            var fields = fieldsOf(line);
            if (fields.length != fieldsPerEntry) {
                throw damaged(file, "the line '" + line + "' should have " + fieldsPerEntry + " fields");
            }
            entries.add(fields);
        }
        return entries;
    }

    /** Brokers write single spaces, which need no regular expression. */
    private static String[] fieldsOf(String line) {
        char before = ' ';
        for (int i = 0; i < line.length(); i++) {
            char c = line.charAt(i);
            if (c < ' ' || (c == ' ' && before == ' ')) {
                return SPACE.split(line);
            }
            before = c;
        }
        return line.split(" ");
    }

    /** @throws DamagedFileException if a field of the file is not a number */
    public static long number(Path file, String field) throws IOException {
        try {
            return Long.parseLong(field);
        } catch (NumberFormatException e) {
            throw damaged(file, "'" + field + "' should be a number");
        }
    }

    public static DamagedFileException damaged(Path file, String problem) {
        return new DamagedFileException(file, problem);
    }

    /** Replaces the file, durably. After a crash, it has either the old or the new content. */
    public static void write(Disk disk, Path file, List<String> entries) throws IOException {
        disk.replace(file, content(entries));
    }

    public static byte[] content(List<String> entries) {
        var text = new StringBuilder(16 + 32 * entries.size())
                .append(VERSION)
                .append('\n')
                .append(entries.size())
                .append('\n');
        for (var entry : entries) {
            text.append(entry).append('\n');
        }
        return text.toString().getBytes(StandardCharsets.UTF_8);
    }
}
