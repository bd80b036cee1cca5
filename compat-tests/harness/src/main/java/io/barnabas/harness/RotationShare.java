package io.barnabas.harness;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.regex.Pattern;

import static java.nio.charset.StandardCharsets.UTF_8;

/**
 * The share of the long tests that one CI run has time for. {@code -Drotation=3-1a2b3c4d} chooses the third of eight
 * parts, and takes new seeds from a commit id.
 *
 * @param part from 1 to {@link #PARTS}
 */
public record RotationShare(int part, long seed) {
    public static final int PARTS = 8;
    /** The part of the entries that every run has. */
    public static final int EVERY_PART = 0;

    private static final Pattern FORM = Pattern.compile("([1-8])-([0-9a-f]{1,15})");

    /** Empty outside of CI. */
    public static Optional<RotationShare> current() {
        return Optional.ofNullable(System.getProperty("rotation")).map(RotationShare::parse);
    }

    public static RotationShare parse(String text) {
        var matcher = FORM.matcher(text);
        if (!matcher.matches()) {
            throw new IllegalArgumentException("The rotation must be a part from 1 to 8 and up to 15 digits of a commit"
                    + " id, such as 3-1a2b3c4d, but is " + text);
        }
        return new RotationShare(Integer.parseInt(matcher.group(1)), Long.parseLong(matcher.group(2), 16));
    }

    /** The entries of {@code rotation.txt}, each with its part. */
    public static Map<String, Integer> table() {
        try (var file = RotationShare.class.getResourceAsStream("rotation.txt")) {
            return table(new String(file.readAllBytes(), UTF_8));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static Map<String, Integer> table(String text) {
        var table = new TreeMap<String, Integer>();
        for (var line : text.lines().map(String::strip).toList()) {
            if (line.isEmpty() || line.startsWith("#")) {
                continue;
            }
            var words = List.of(line.split("\\s+", -1));
            if (!words.get(0).matches("all|[1-8]")) {
                throw new IllegalArgumentException("This line must begin with a part from 1 to 8, or all: " + line);
            }
            int part = words.get(0).equals("all") ? EVERY_PART : Integer.parseInt(words.get(0));
            for (var entry : words.subList(1, words.size())) {
                if (table.put(entry, part) != null) {
                    throw new IllegalArgumentException(entry + " is in the rotation twice");
                }
            }
        }
        return table;
    }

    /** Whether it is the turn of an entry of the table. One that is not in the table runs always, not never. */
    public boolean includes(String entry) {
        int turn = table().getOrDefault(entry, EVERY_PART);
        return turn == EVERY_PART || turn == part;
    }

    /** Every eighth case, so that eight parts cover all of them. */
    public <T> List<T> eighthOf(List<T> cases) {
        var chosen = new ArrayList<T>();
        for (int i = part - 1; i < cases.size(); i += PARTS) {
            chosen.add(cases.get(i));
        }
        return chosen;
    }

    /** All cases of a long test, or in CI so many of them, chosen by the seed. */
    public static <T> List<T> sample(List<T> cases, int inCi) {
        return current().map(rotation -> rotation.choose(cases, inCi)).orElse(cases);
    }

    <T> List<T> choose(List<T> cases, int count) {
        var shuffled = new ArrayList<>(cases);
        Collections.shuffle(shuffled, new Random(seed));
        return shuffled.subList(0, Math.min(count, shuffled.size()));
    }

    @Override
    public String toString() {
        return part + "-" + Long.toHexString(seed);
    }
}
