package io.barnabas.compat.releases;

import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.barnabas.compat.mirror.Side;
import org.apache.kafka.common.config.ConfigResource;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** The doctor's finding about the lost record of {@link DamagedLogs} is muted, and a group has a stated interval. */
final class MutedFinding implements ReleasedState {
    static final String KIND = "records-lost";

    private static final String FINDING = KIND + ":" + DamagedLogs.DAMAGED;
    private static final String GROUP = "nightly-report";
    private static final ConfigResource ALL_BROKERS = new ConfigResource(ConfigResource.Type.BROKER, "");
    private static final ObjectMapper JSON = new ObjectMapper();

    private final Side cluster;

    MutedFinding(Side cluster) {
        this.cluster = cluster;
    }

    /** The lists of the doctor's JSON that have a finding of the {@link #KIND}. The exit code depends on other findings. */
    static List<String> listsWithFinding(BuildCommands commands) throws IOException, InterruptedException {
        var report = JSON.readTree(commands.output("doctor --json"));
        return Stream.of("findings", "muted")
                .filter(list -> report.required(list).findValuesAsText("kind").contains(KIND))
                .toList();
    }

    @Override
    public void create(BuildCommands release) throws Exception {
        release.succeedWithText("doctor mute " + FINDING);
        release.succeedWithText("doctor expect " + GROUP + " 1d");
        Side.await(
                "the interval is stored", () -> stored("doctor.group.intervals").contains(GROUP));
    }

    /** Only the end asks the doctor, which takes seconds. */
    @Override
    public void assertIntact(BuildCommands commands) throws Exception {
        assertTrue(stored("doctor.muted.findings").contains(FINDING));
        assertTrue(stored("doctor.group.intervals").contains(GROUP));
    }

    @Override
    public void finish(BuildCommands today) throws Exception {
        assertEquals(List.of("muted"), listsWithFinding(today));
        today.succeedWithText("doctor unmute " + FINDING);
        Side.await("the finding is reported", () -> listsWithFinding(today).equals(List.of("findings")));
    }

    private String stored(String key) throws Exception {
        var configs = cluster.admin().describeConfigs(List.of(ALL_BROKERS));
        var entry = configs.all().get().get(ALL_BROKERS).get(key);
        return entry == null ? "" : String.valueOf(entry.value());
    }
}
