package io.barnabas.broker.http;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.function.Function;

import io.barnabas.broker.http.HttpSeats.Phase;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import static java.nio.charset.StandardCharsets.UTF_8;

/** Answers the requests of one connection, on a thread of its own. {@link HttpSeats} ends any wait for the client. */
final class HttpDialog {
    /** The URL of a search has an offset for each partition. */
    static final int MAX_HEAD_BYTES = 380 << 10;

    private static final Logger LOG = LoggerFactory.getLogger(HttpDialog.class);
    /** The JDK keeps direct memory of this size for each thread. */
    private static final int PIECE_BYTES = 8 << 10;
    /** A head is kept as text, as lines and as parts. */
    private static final int HEAP_PER_HEAD_BYTE = 3;

    private final Socket socket;
    private final HttpSeats.Seat seat;
    private final Function<HttpCall, HttpReply> handler;
    private final InputStream in;
    private final OutputStream out;

    HttpDialog(Socket socket, HttpSeats.Seat seat, Function<HttpCall, HttpReply> handler) throws IOException {
        this.socket = socket;
        this.seat = seat;
        this.handler = handler;
        in = new BufferedInputStream(socket.getInputStream(), PIECE_BYTES);
        out = new BufferedOutputStream(socket.getOutputStream(), PIECE_BYTES);
    }

    void run() throws IOException {
        while (answerNext()) {
            seat.begin(Phase.IDLE);
            in.mark(1);
            if (in.read() < 0) {
                return;
            }
            in.reset();
            seat.begin(Phase.TRANSFERRING);
        }
        // A close with unread bytes resets the connection, and the client might lose the response.
        socket.shutdownOutput();
        seat.begin(Phase.IDLE);
        in.transferTo(OutputStream.nullOutputStream());
    }

    /** Returns whether another request may follow. */
    private boolean answerNext() throws IOException {
        HttpCall call;
        try {
            var head = readHead();
            call = HttpCall.parse(head, (InetSocketAddress) socket.getRemoteSocketAddress());
            call = call.withBody(readForm(call.formBytes(), head.length()).getBytes(UTF_8));
        } catch (IllegalArgumentException e) {
            send(HttpReply.text(400, e.getMessage()), true, true);
            return false;
        }
        boolean hasBody = !call.isHead();
        boolean goesOn = call.keepsConnection();
        seat.begin(Phase.COMPUTING);
        send(replyTo(call), hasBody, !goesOn);
        return goesOn;
    }

    private String readHead() throws IOException {
        var head = new StringBuilder();
        int lineBytes = 0;
        boolean hasBegun = false;
        while (head.length() < MAX_HEAD_BYTES) {
            int next = in.read();
            if (next < 0) {
                throw new EOFException();
            }
            if (next == '\n') {
                if (lineBytes == 0 && hasBegun) {
                    return head.toString();
                }
                lineBytes = 0;
            } else if (next != '\r') {
                // A TLS client waits for an answer without ever ending a line.
                if (!hasBegun && !Character.isLetter(next)) {
                    throw new IllegalArgumentException("This port expects HTTP/1.1.");
                }
                hasBegun = true;
                lineBytes++;
            }
            head.append((char) next);
            if (head.length() % PIECE_BYTES == 0) {
                seat.hold((long) HEAP_PER_HEAD_BYTE * head.length());
            }
        }
        throw new IllegalArgumentException("The URL and the headers may have at most " + MAX_HEAD_BYTES + " bytes.");
    }

    /** A form that is cut short must not pass for a shorter one. */
    private String readForm(int sizeBytes, int headBytes) throws IOException {
        var form = new ByteArrayOutputStream(0);
        while (form.size() < sizeBytes) {
            byte[] piece = in.readNBytes(Math.min(PIECE_BYTES, sizeBytes - form.size()));
            if (piece.length == 0) {
                throw new EOFException();
            }
            form.writeBytes(piece);
            seat.hold((long) HEAP_PER_HEAD_BYTE * (headBytes + form.size()));
        }
        return form.toString(UTF_8);
    }

    private HttpReply replyTo(HttpCall call) {
        try {
            return handler.apply(call);
        } catch (RuntimeException e) {
            LOG.error("The request {} failed unexpectedly", call, e);
            return HttpReply.text(500, "The request failed unexpectedly. The log of the node has the details.");
        }
    }

    private void send(HttpReply reply, boolean hasBody, boolean isLast) throws IOException {
        var body = reply.body();
        seat.begin(Phase.TRANSFERRING);
        seat.hold(hasBody ? body.remaining() : 0);
        out.write(reply.head(hasBody, isLast));
        var piece = new byte[Math.min(PIECE_BYTES, body.remaining())];
        while (hasBody && body.hasRemaining()) {
            int bytes = Math.min(piece.length, body.remaining());
            body.get(piece, 0, bytes);
            out.write(piece, 0, bytes);
        }
        out.flush();
        seat.hold(0);
    }
}
