package io.barnabas.compat.age;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Measures how many days have begun within the time of the retention. On a busy machine they are fewer. */
final class PaceMeter implements Activity {
    static final Figure PACE = new Figure("load within the retention", Figure.Unit.DAYS);

    private final Timescale time;
    private final Path samples;
    private final List<Long> beginsMs = new ArrayList<>();

    PaceMeter(Timescale time, Path samples) {
        this.time = time;
        this.samples = samples;
    }

    @Override
    public void live(int day) throws IOException {
        beginsMs.removeIf(ms -> !time.retains(ms));
        beginsMs.add(System.currentTimeMillis());
        Samples.append(samples, day, Map.of(PACE, (long) beginsMs.size()));
    }
}
