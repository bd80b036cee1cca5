package io.barnabas.broker.network.peer;

import java.util.HashSet;
import java.util.List;

import io.barnabas.broker.network.IoThreads;
import io.netty.channel.EventLoop;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;

class LoopChoiceTest {
    @Test
    void connectionsToOneNodeGetDifferentThreads() {
        try (var threads = new IoThreads("io", 4)) {
            var choice = new LoopChoice(threads.group());
            var ofFirst = new HashSet<EventLoop>();
            var ofSecond = new HashSet<EventLoop>();
            for (int i = 0; i < 4; i++) {
                ofFirst.add(choice.next(1));
                ofSecond.add(choice.next(2));
            }
            assertEquals(List.of(4, 4), List.of(ofFirst.size(), ofSecond.size()));
        }
    }

    @Test
    void singleConnectionsToSeveralNodesGetDifferentThreads() {
        try (var threads = new IoThreads("io", 4)) {
            var choice = new LoopChoice(threads.group());
            var loops = new HashSet<EventLoop>();
            for (int node = 0; node < 4; node++) {
                loops.add(choice.next(4 * node));
            }
            assertEquals(4, loops.size());
        }
    }
}
