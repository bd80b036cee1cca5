package io.barnabas.harness;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Finds ports for servers that must know each other's addresses before they start. The tests of all modules use it.
 *
 * <p>The ports are lower than those that an operating system chooses for port 0 and for outgoing connections. So nobody
 * takes them before the server starts. Any thread.
 */
public final class FreePorts {
    private static final int PORTS_OF_A_FORK = 7_500;
    /** The three JVMs that run tests side by side never get the same port, also not while its server is stopped. */
    private static final int LOWEST = 10_000 + fork() % 3 * PORTS_OF_A_FORK;

    private static final int HIGHEST = LOWEST + PORTS_OF_A_FORK - 1;
    /** Tests in other processes probably begin elsewhere. */
    private static final AtomicInteger NEXT =
            new AtomicInteger(ThreadLocalRandom.current().nextInt(LOWEST, HIGHEST));

    private FreePorts() {}

    /** Returns loopback ports that no program uses, and that this method has not returned before. */
    public static List<Integer> take(int count) {
        var ports = new ArrayList<Integer>();
        while (ports.size() < count) {
            int port = NEXT.getAndUpdate(last -> last < HIGHEST ? last + 1 : LOWEST);
            if (isFree(port)) {
                ports.add(port);
            }
        }
        return ports;
    }

    /** A value that is no number must fail. With the default of Integer.getInteger, all JVMs would share their ports. */
    private static int fork() {
        return Integer.parseInt(System.getProperty("test.fork", "0"));
    }

    private static boolean isFree(int port) {
        try (var socket = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
            return socket.isBound();
        } catch (IOException inUse) {
            return false;
        }
    }
}
