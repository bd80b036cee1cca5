package io.barnabas.broker.planner;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

class GroupQueueTest {
    private static final int GROUPS = 100;
    private static final int PASSES = 1_000;

    private final GroupQueue queue = new GroupQueue(GROUPS);

    @Test
    void withoutAChangeEachGroupGetsOneLook() {
        assertEquals(IntStream.range(0, GROUPS).boxed().toList(), looksUntilTheEnd());
    }

    @Test
    void withoutGroupsThereIsNothingToLookAt() {
        assertEquals(GroupQueue.END, new GroupQueue(0).next());
    }

    @Test
    void groupsThatDoNotHelpSitOutMostPasses() {
        int useless = looksAtOthersWhileOneGroupHelps();

        assertTrue(useless < GROUPS * PASSES / 10, useless + " useless looks");
    }

    @Test
    void groupsThatSatOutGetALookBeforeTheEnd() {
        looksAtOthersWhileOneGroupHelps();

        assertEquals(
                IntStream.range(0, GROUPS).boxed().toList(),
                looksUntilTheEnd().stream().sorted().toList());
    }

    private int looksAtOthersWhileOneGroupHelps() {
        int useless = 0;
        int helped = 0;
        while (helped < PASSES) {
            int group = queue.next();
            if (group == 7) {
                queue.helped(group);
                helped++;
            } else {
                queue.didNotHelp(group);
                useless++;
            }
        }
        return useless;
    }

    private List<Integer> looksUntilTheEnd() {
        List<Integer> looks = new ArrayList<>();
        for (int group = queue.next(); group != GroupQueue.END; group = queue.next()) {
            looks.add(group);
            queue.didNotHelp(group);
        }
        return looks;
    }
}
