package io.barnabas.compat.age;

import java.util.Locale;

/** The names of things that come and go. All of one kind are equally long, so that the load stays the same. */
final class PassingNames {
    static final String PREFIX = "passing-";

    private PassingNames() {}

    static String of(String kind, int day) {
        return String.format(Locale.ROOT, "%s%s-%05d", PREFIX, kind, day);
    }
}
