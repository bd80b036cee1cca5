package io.barnabas.broker.registry.rest;

import java.util.ArrayList;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

import io.barnabas.broker.coordinator.StateOwners;
import io.barnabas.broker.http.HttpReply;
import io.barnabas.broker.registry.store.RegistryRoom;
import io.barnabas.protocol.heap.HeapShare;
import io.barnabas.storage.runtime.Clock;
import io.barnabas.storage.runtime.StateBudget;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.junit.jupiter.api.Assertions.assertEquals;

class RegistryLimitsTest {
    private final TestRegistry registry = new TestRegistry();

    @Test
    void largeAndDeepRequestsAreRefused() {
        registry.define("HUGE", "'int'" + " ".repeat(1 << 20));
        registry.define("DEEP", "{'type':'array','items':".repeat(5000) + "'int'" + "}".repeat(5000))
                .expect("""
                POST /subjects/a/versions $HUGE -> error 42209
                POST /subjects/a/versions $DEEP -> error 42201
                POST /subjects/a/versions {'schema':$INT,'metadata':{'properties':{'a':$HUGE}}} -> error 42209
                PUT /config {'compatibilityGroup':$HUGE} -> error 42209
                """);
        registry.expect("PUT /config {'a':" + "[".repeat(200) + "]".repeat(200) + "} -> error 400");
        registry.expect("PUT /config {'a':[" + "1,".repeat(20_000) + "1]} -> error 400");
        registry.expect("POST /subjects/" + "x".repeat(513) + "/versions $INT -> error 42208");
    }

    @Test
    void theReferencesOfReferencesCount() {
        for (int i = 1; i <= 101; i++) {
            registry.stored(
                    "part",
                    i,
                    i,
                    "'schema':$INT"
                            + (i == 101
                                    ? ""
                                    : ",'references':[{'name':'n" + i + "','subject':'part','version':" + (i + 1)
                                            + "}]"));
        }
        registry.expect("POST /subjects/a/versions {'schema':$INT,'references':$TO_PART} -> error 42209");
    }

    @Test
    @Tag("slow")
    void storedStateBeyondTheLimitsIsServedButCannotGrow() {
        IntStream.rangeClosed(1, 10_001).forEach(i -> registry.stored("a", i, i, "'schema':$INT"));
        IntStream.rangeClosed(1, 2_000)
                .forEach(i -> registry.stored(":.c" + i + ":a", 1, Integer.MAX_VALUE, "'schema':$INT"));
        registry.stored("b", Integer.MAX_VALUE, 1, "'schema':$INT");
        registry.expect("""
                POST /subjects/a/versions $INT -> {'version':10001}
                POST /subjects/a/versions $LONG -> error 42205 10000 versions
                POST /subjects/:.new:a/versions $INT -> error 42205 2000 contexts
                POST /subjects/:.c1:a/versions $LONG -> error 42205 no id left
                POST /subjects/b/versions $LONG -> error 42205 no version left
                DELETE /subjects/a
                """);
    }

    @Test
    void aCheckThatRunsOutOfTimeIsNotCompatible() {
        registry.stored("a", 1, 1, "'schema':$INT");
        registry.nanosPerClockReading = TimeUnit.SECONDS.toNanos(6);
        registry.expect("POST /subjects/a/versions $LONG -> error 40901 CHECK_NOT_FINISHED");
        registry.nanosPerClockReading = 0;
        registry.expect("POST /subjects/a/versions $LONG -> {'version':2}");
    }

    @Test
    void theTimeThatACheckWaitsForTheCpuDoesNotCount() {
        registry.stored("a", 1, 1, "'schema':$INT");
        registry.nanosPerClockReading = TimeUnit.SECONDS.toNanos(6);
        registry.getsCpu = false;
        registry.expect("POST /subjects/a/versions $LONG -> {'version':2}");
    }

    /** The requests are small, but each record repeats the subject's text. */
    @ParameterizedTest
    @CsvSource({"1, 60, 48", "300000, 6, 3"})
    @Tag("slow")
    void aUserHasOnlyItsShareOfTheWritesThatWait(int chars, int requests, int share) {
        registry.define("TEXT", "{'type':'int','a':'" + "x".repeat(chars) + "'}");
        IntStream.range(0, requests).forEach(i -> registry.stored("a", i + 1, 1, "'schema':$TEXT"));
        registry.store.resumed = new CompletableFuture<>();
        registry.as("ann", "DELETE:a", "WRITE:a");
        var replies = new ArrayList<CompletableFuture<HttpReply>>();
        IntStream.rangeClosed(1, requests)
                .forEach(i -> replies.add(registry.begin("DELETE /subjects/a/versions/" + i)));
        assertEquals(share, registry.store.writes);
        registry.expect("POST /subjects/a/versions $TEXT -> {'id':1}");

        replies.add(registry.as("bob", "WRITE:b").begin("POST /subjects/b/versions $INT"));
        assertEquals(share + 1, registry.store.writes);
        registry.store.resumed.complete(null);
        replies.forEach(reply -> assertEquals(200, reply.join().status()));
    }

    @Test
    void theProducerOfOneTopicCannotTakeAllContexts() {
        var fields = "'schema':$INT,'barnabasOwner':" + StateOwners.of("User:ann");
        IntStream.range(1, 1_500).forEach(i -> registry.stored(":.c" + i + ":a", 1, 1, fields));
        registry.as("ann", "WRITE:a").expect("""
                POST /subjects/:.last:a/versions $INT
                POST /subjects/:.more:a/versions $INT -> error 42205 your share
                POST /subjects/:.last:a/versions $LONG
                """);
        registry.as("bob", "WRITE:b").expect("POST /subjects/:.bob:b/versions $INT");
        registry.as("ann", "WRITE:a", "ALTER_CONFIGS").expect("POST /subjects/:.more:a/versions $INT");
    }

    @Test
    void aUserThatFillsTheHeapStopsOnlyItself() {
        var room = new RegistryRoom(new StateBudget(() -> 1L << 40), Clock.SYSTEM);
        var small = new TestRegistry(room).as("ann", "WRITE:a", "DELETE:a", "ALTER_CONFIGS:a");
        small.expect("POST /subjects/a/versions $INT");
        int ann = StateOwners.of("User:ann");
        assertEquals(Set.of(ann), small.store.committed.bytesByOwner().keySet());
        room.add(ann, 1L << 40);
        small.expect("""
                POST /subjects/a/versions $LONG -> error 42205 no memory
                PUT /config/a {'normalize':true} -> error 42205 no memory
                POST /subjects/a/versions $INT -> {'id':1}
                DELETE /subjects/a
                DELETE /subjects/a?permanent=true
                """);
        small.as("bob", "WRITE:b").expect("POST /subjects/b/versions $LONG");
    }

    @Test
    void aContextWithoutSubjectsMakesRoomForAnother() {
        IntStream.rangeClosed(1, 2_000).forEach(i -> registry.stored(":.c" + i + ":a", 1, 7, "'schema':$INT"));
        registry.expect("""
                DELETE /subjects/:.c1:a
                POST /subjects/:.new:a/versions $INT -> error 42205 2000 contexts
                DELETE /subjects/:.c1:a?permanent=true
                POST /subjects/:.new:a/versions $INT -> {'id':1}
                POST /subjects/:.c1:a/versions $LONG -> error 42205 2000 contexts
                DELETE /subjects/:.new:a
                DELETE /subjects/:.new:a?permanent=true
                POST /subjects/:.c1:a/versions $LONG -> {'id':8}
                """);
    }

    @Test
    @Tag("slow")
    void aListThatIsTooLargeCanBeReadInParts() {
        int count = 5;
        registry.define("WIDE", "'int'" + " ".repeat((int) (HeapShare.RESPONSE.bytes() / 4 / (count - 1))));
        IntStream.rangeClosed(1, count).forEach(i -> registry.stored("a", i, i, "'schema':$WIDE"));
        registry.expect("""
                GET /schemas -> error 42209 'offset' and 'limit'
                GET /schemas?offset=3&limit=1 -> [{'id':4}]
                GET /subjects -> ['a']
                """);
    }
}
