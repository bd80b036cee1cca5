package io.barnabas.harness;

import java.io.Closeable;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

import static java.nio.charset.StandardCharsets.US_ASCII;

/** An HTTP server whose response never ends, although each byte comes within any read timeout. */
public final class TricklingServer implements Closeable {
    private static final long PAUSE_MS = 30;

    private final CountDownLatch closed = new CountDownLatch(1);
    private final CountDownLatch trickled = new CountDownLatch(10);
    private final AcceptLoop loop;

    /** @param beginning is sent at once */
    public TricklingServer(String beginning) throws IOException {
        loop = new AcceptLoop(
                new InetSocketAddress(InetAddress.getByAddress(new byte[] {127, 0, 0, 1}), 0),
                socket -> new Thread(() -> trickle(socket, beginning)).start());
    }

    /** Beginnings of responses. A client takes a different code path for each. */
    public static List<String> beginnings() {
        return List.of(
                "HTTP/1.1 200 OK\r\nEndless: ",
                "HTTP/1.1 200 OK\r\n\r\n",
                "HTTP/1.1 200 OK\r\nContent-Length: 100000\r\n\r\n",
                "HTTP/1.1 200 OK\r\nContent-Length: 1000000\r\n\r\n",
                "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\nfffff\r\n",
                "HTTP/1.1 500 Error\r\nContent-Length: 100000\r\n\r\n");
    }

    public String url() {
        return "http://127.0.0.1:" + loop.port();
    }

    /** Waits until a client has got the beginning and some more bytes. */
    public void awaitTrickle() throws InterruptedException {
        trickled.await();
    }

    private void trickle(Socket socket, String beginning) {
        try (socket) {
            socket.getOutputStream().write(beginning.getBytes(US_ASCII));
            while (!closed.await(PAUSE_MS, TimeUnit.MILLISECONDS)) {
                socket.getOutputStream().write('x');
                trickled.countDown();
            }
        } catch (IOException | InterruptedException ended) {
            // Expected: the client closes the connection at its deadline.
        }
    }

    @Override
    public void close() throws IOException {
        closed.countDown();
        loop.close();
    }
}
