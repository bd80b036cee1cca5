package io.barnabas.compat.faults;

import java.time.Duration;

/** The clock of a node is wrong by more than all retentions, and is corrected. */
enum ClockLeap implements Fault {
    AHEAD("clock ahead", Duration.ofDays(60)),
    BEHIND("clock behind", Duration.ofDays(-60));

    private final String title;
    private final Duration leap;

    ClockLeap(String title, Duration leap) {
        this.title = title;
        this.leap = leap;
    }

    @Override
    public boolean suits(Target target) {
        return target == Target.LEADER || target == Target.COORDINATOR || (this == AHEAD && target == Target.FOLLOWER);
    }

    @Override
    public Setup setup() {
        return Setup.SETTABLE_CLOCKS;
    }

    @Override
    public void cause(Scene scene) throws Exception {
        var clock = scene.victims().get(0).clockSwitch();
        clock.set(leap);
        scene.letItLast();
        clock.set(Duration.ZERO);
        // What was dated by a clock that is behind would expire now.
        scene.letItLast();
    }

    @Override
    public String toString() {
        return title;
    }
}
