package io.barnabas.broker.objectstore;

import java.io.EOFException;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.regex.Pattern;

import javax.net.ssl.SSLContext;

import io.barnabas.harness.AcceptLoop;

import static java.nio.charset.StandardCharsets.UTF_8;

/** An HTTP server on loopback that breaks the rules as a test wants. Each connection has one request. */
final class ScriptedServer implements AutoCloseable {
    private final List<Socket> sockets = new CopyOnWriteArrayList<>();
    private final List<Exchange> exchanges = new CopyOnWriteArrayList<>();
    private final SSLContext tls;
    private final Script script;
    private final AcceptLoop loop;

    /** The connection stays open when the script returns. */
    interface Script {
        void run(Exchange exchange) throws Exception;
    }

    /** @param head the request up to its body */
    record Exchange(String head, Socket socket) {
        private static final Pattern LENGTH = Pattern.compile("(?i)content-length: (\\d+)");

        void send(String text) throws IOException {
            socket.getOutputStream().write(text.getBytes(UTF_8));
        }

        void sendHead(int status, long bodyBytes, String... headers) throws IOException {
            send("HTTP/1.1 " + status + " \r\nConnection: close\r\nContent-Length: " + bodyBytes + "\r\n");
            for (var header : headers) {
                send(header + "\r\n");
            }
            send("\r\n");
        }

        void askForBody() throws IOException {
            if (head.contains("100-continue")) {
                send("HTTP/1.1 100 Continue\r\n\r\n");
            }
        }

        byte[] readBody() throws IOException {
            askForBody();
            var length = LENGTH.matcher(head);
            return socket.getInputStream().readNBytes(length.find() ? Integer.parseInt(length.group(1)) : 0);
        }

        /** Sends a whole answer. Precondition: the body of the request has been read. */
        void reply(int status, String body, String... headers) throws IOException {
            sendHead(status, body.length(), headers);
            send(body);
            socket.close();
        }

        void answer(int status, String body, String... headers) throws IOException {
            readBody();
            reply(status, body, headers);
        }

        /** Returns when the client has closed the connection. */
        void awaitHangUp() {
            try {
                socket.getInputStream().transferTo(OutputStream.nullOutputStream());
            } catch (IOException reset) {
                // That is also a way to hang up.
            }
        }
    }

    ScriptedServer(Script script) throws IOException {
        this(null, script);
    }

    /** @param tls null for plain HTTP */
    ScriptedServer(SSLContext tls, Script script) throws IOException {
        this.tls = tls;
        this.script = script;
        this.loop = new AcceptLoop(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), socket -> {
            sockets.add(socket);
            new Thread(() -> serve(socket), "scripted-server").start();
        });
    }

    static String error(String code) {
        return "<?xml version=\"1.0\"?><Error><Code>" + code + "</Code><Message>As scripted</Message></Error>";
    }

    String endpoint() {
        return (tls == null ? "http" : "https") + "://127.0.0.1:" + loop.port();
    }

    Map<String, String> settings() {
        return Map.of(
                StoreKeys.URL, "s3://bucket/prefix",
                StoreKeys.ENDPOINT, endpoint(),
                StoreKeys.REGION, "eu-west-1",
                StoreKeys.ACCESS_KEY, "access",
                StoreKeys.SECRET_KEY, "secret");
    }

    List<Exchange> exchanges() {
        return exchanges;
    }

    private void serve(Socket plain) {
        try {
            var socket = tls == null ? plain : tls.getSocketFactory().createSocket(plain, null, true);
            var exchange = new Exchange(readHead(socket), socket);
            exchanges.add(exchange);
            script.run(exchange);
        } catch (Exception e) {
            System.out.println("The script has ended with " + e);
        }
    }

    private static String readHead(Socket socket) throws IOException {
        var head = new StringBuilder();
        while (head.indexOf("\r\n\r\n") < 0) {
            int next = socket.getInputStream().read();
            if (next < 0) {
                throw new EOFException();
            }
            head.append((char) next);
            if (!Character.isLetter(head.charAt(0))) {
                socket.getOutputStream().write("HTTP/1.1 400 Bad Request\r\n\r\n".getBytes(UTF_8));
                throw new IOException("This is no HTTP");
            }
        }
        return head.toString();
    }

    @Override
    public void close() throws IOException {
        loop.close();
        for (var socket : sockets) {
            socket.close();
        }
    }
}
