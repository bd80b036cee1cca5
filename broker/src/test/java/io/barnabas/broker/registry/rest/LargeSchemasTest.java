package io.barnabas.broker.registry.rest;

import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.barnabas.broker.http.HttpReply;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

/** Schemas that do not fit into the heap of one thread. */
class LargeSchemasTest {
    private static final String CHECK = "POST /compatibility/subjects/a/versions ";

    private final TestRegistry registry = new TestRegistry();
    private final ArrayDeque<Runnable> threads = new ArrayDeque<>();

    LargeSchemasTest() {
        registry.heapBytes = 40 << 20;
        registry.define("LARGE", enumOf(2_000)).define("LARGER", enumOf(2_001)).define("HUGE", enumOf(80_000));
        registry.expect("POST /subjects/a/versions $LARGE\nPOST /subjects/b/versions $INT");
    }

    private static String enumOf(int symbols) {
        return IntStream.range(0, symbols)
                .mapToObj(i -> "'s" + i + "'")
                .collect(Collectors.joining(",", "{'type':'enum','name':'E','symbols':[", "]}"));
    }

    private List<CompletableFuture<HttpReply>> beginChecks(String user, int count) {
        registry.as(user, threads::add);
        return Stream.generate(() -> registry.begin(CHECK + "$LARGER"))
                .limit(count)
                .toList();
    }

    private void runTasks(int count) {
        IntStream.range(0, count).forEach(i -> threads.remove().run());
    }

    @Test
    void theyTakeTurnsWhileSmallOnesGoOn() {
        var ofAnn = beginChecks("ann", 10);
        var ofBob = beginChecks("bob", 1);
        runTasks(11);

        assertEquals(1, threads.size());
        registry.as("ann", Runnable::run).expect("POST /subjects/b/versions $LONG -> {'version':2}");
        runTasks(3);
        assertEquals(200, ofBob.get(0).getNow(null).status());
        runTasks(8);
        ofAnn.forEach(check -> assertEquals(200, check.getNow(null).status()));
    }

    @Test
    void oneThatHasWaitedLongIsRefusedAndFreesItsTurn() {
        var checks = beginChecks("ann", 3);
        runTasks(4);
        registry.nowNanos += TimeUnit.SECONDS.toNanos(31);
        runTasks(2);

        assertEquals(
                List.of(200, 503, 503),
                checks.stream().map(check -> check.getNow(null).status()).toList());
        registry.as("ann", Runnable::run).expect(CHECK + "$LARGER -> {'is_compatible':true}");
    }

    @Test
    void oneThatCannotFitIsRefusedButStillServed() {
        registry.stored("huge", 1, 9, "'schema':$HUGE");

        registry.expect("""
                POST /subjects/c/versions $HUGE -> error 42209 larger heap
                POST /compatibility/subjects/a/versions $HUGE -> error 42209 larger heap
                POST /subjects/huge $HUGE -> {'id':9}
                POST /subjects/huge $INT -> error 40403
                POST /compatibility/subjects/huge/versions $LARGE -> error 42209 larger heap
                GET /schemas/ids/9?format=resolved -> error 42209 larger heap
                GET /schemas/ids/9 -> {'schema':$HUGE}
                """);
    }

    /** Two small schemas have many pairs of branches. */
    @Test
    @Tag("slow")
    void aLongComparisonGetsItsVerdictInTheLargeHeap() {
        Function<Integer, String> anyOf = count -> IntStream.range(0, count)
                .mapToObj(i -> "{'required':['p" + i + "'],'maxProperties':" + count + "}")
                .collect(Collectors.joining(",", "{'anyOf':[", "]}"));
        registry.define("OLD", anyOf.apply(120)).define("NEW", anyOf.apply(121));
        registry.expect("POST /subjects/j/versions {'schemaType':'JSON','schema':$OLD}");

        var check = registry.as("ann", threads::add)
                .begin("POST /compatibility/subjects/j/versions {'schemaType':'JSON','schema':$NEW}");
        runTasks(2);

        assertEquals(
                "{\"is_compatible\":true}",
                UTF_8.decode(check.getNow(null).body()).toString());
    }
}
