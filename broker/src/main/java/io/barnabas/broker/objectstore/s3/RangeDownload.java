package io.barnabas.broker.objectstore.s3;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.WritableByteChannel;
import java.time.Duration;
import java.util.regex.Pattern;

import software.amazon.awssdk.core.sync.ResponseTransformer;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.GetObjectRequest;
import software.amazon.awssdk.services.s3.model.GetObjectResponse;
import software.amazon.awssdk.services.s3.model.S3Exception;

/** One get. It reads the body after the SDK has returned, so no retry of the SDK can write a byte twice. */
record RangeDownload(long position, long maxBytes, WritableByteChannel into) {
    private static final int BLOCK_BYTES = 64 << 10;
    private static final int RANGE_NOT_SATISFIABLE = 416;
    private static final Pattern CONTENT_RANGE = Pattern.compile("bytes (\\d{1,18})-(\\d{1,18})/.*");

    /** Returns how many bytes were written. */
    long run(S3Client client, GetObjectRequest.Builder object, StoreCall call) throws IOException {
        // HTTP has no empty range, and even a get of no bytes must tell whether the object exists.
        long last = position + Math.max(1, maxBytes) - 1;
        var request = object.range("bytes=" + position + "-" + (last < 0 || last == Long.MAX_VALUE ? "" : last));
        try (var body = client.getObject(request.build(), ResponseTransformer.toInputStream(Duration.ZERO))) {
            boolean isAtEnd = false;
            try {
                long sentBytes = sentBytes(body.response());
                long bytes = Math.min(maxBytes, sentBytes);
                copy(body, bytes, call);
                isAtEnd = bytes == sentBytes;
                return bytes;
            } finally {
                // Closing would read all the rest, to keep the connection.
                if (!isAtEnd) {
                    body.abort();
                }
            }
        } catch (S3Exception e) {
            if (e.statusCode() == RANGE_NOT_SATISFIABLE) {
                return 0;
            }
            throw e;
        }
    }

    private long sentBytes(GetObjectResponse response) throws IOException {
        var range = CONTENT_RANGE.matcher(String.valueOf(response.contentRange()));
        if (range.matches() && Long.parseLong(range.group(1)) == position) {
            return Long.parseLong(range.group(2)) - position + 1;
        }
        // A server may send a whole object instead. An error page has no ETag.
        if (response.contentRange() == null && response.eTag() != null && response.contentLength() != null) {
            if (position == 0 || response.contentLength() == 0) {
                return response.contentLength();
            }
        }
        throw new ForeignAnswerException("it is not the requested range of an object");
    }

    private void copy(InputStream body, long bytes, StoreCall call) throws IOException {
        var block = new byte[(int) Math.min(BLOCK_BYTES, bytes)];
        for (long done = 0; done < bytes; ) {
            int wanted = (int) Math.min(block.length, bytes - done);
            if (body.readNBytes(block, 0, wanted) < wanted) {
                throw new EOFException("The body has ended before its " + bytes + " bytes");
            }
            var buffer = ByteBuffer.wrap(block, 0, wanted);
            while (buffer.hasRemaining()) {
                done += call.access(() -> into.write(buffer));
            }
        }
    }
}
