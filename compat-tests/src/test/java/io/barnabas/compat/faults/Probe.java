package io.barnabas.compat.faults;

import java.io.Closeable;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;

import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.ApiVersionsRequest;
import org.apache.kafka.common.requests.MetadataRequest;
import org.apache.kafka.common.requests.MetadataResponse;
import org.apache.kafka.common.requests.MetadataResponse.PartitionMetadata;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.requests.SaslAuthenticateRequest;
import org.apache.kafka.common.requests.SaslAuthenticateResponse;
import org.apache.kafka.common.requests.SaslHandshakeRequest;

/** One connection to one node. Unlike an admin client, it never asks another node and never connects again. */
final class Probe implements Closeable {
    private static final int TIMEOUT_MS = 10_000;
    private static final short API_VERSIONS_VERSION = 3;
    private static final short METADATA_VERSION = 12;

    private Socket socket = new Socket();
    private int requests;

    private Probe() {}

    /** Returns nothing if the node refuses or closes the connection, or does not answer the first request. */
    static Optional<Probe> connect(Node node, int port) throws IOException {
        return connect(node, port, Security.User.PROBE);
    }

    static Optional<Probe> connect(Node node, int port, Security.User user) throws IOException {
        var probe = new Probe();
        probe.socket.bind(new InetSocketAddress(Network.PROBES, 0));
        try {
            probe.socket.connect(new InetSocketAddress(node.ip(), port), TIMEOUT_MS);
            probe.socket.setSoTimeout(TIMEOUT_MS);
            probe.socket = node.security().secure(probe.socket);
            probe.ask(new ApiVersionsRequest.Builder().build(API_VERSIONS_VERSION));
            var login = node.security().plainLogin(user, port);
            if (login.isPresent()) {
                probe.logIn(login.get());
            }
            return Optional.of(probe);
        } catch (IOException refused) {
            probe.close();
            return Optional.empty();
        }
    }

    private void logIn(String message) throws IOException {
        ask(new SaslHandshakeRequest.Builder(new SaslHandshakeRequestData().setMechanism("PLAIN")).build());
        var login = new SaslAuthenticateRequestData().setAuthBytes(message.getBytes(StandardCharsets.UTF_8));
        var response = (SaslAuthenticateResponse) ask(new SaslAuthenticateRequest.Builder(login).build());
        if (response.error() != Errors.NONE) {
            throw new IllegalStateException("The login of a probe was refused: " + response.errorMessage());
        }
    }

    /** Connects to the listener for clients. */
    static Probe of(Node node) throws IOException {
        return connect(node, Node.PORT).orElseThrow(() -> new IOException("There is no answer from " + node));
    }

    /** All partitions of the cluster, as this node knows them. */
    List<PartitionMetadata> partitions() throws IOException {
        var response =
                (MetadataResponse) ask(MetadataRequest.Builder.allTopics().build(METADATA_VERSION));
        return response.topicMetadata().stream()
                .flatMap(topic -> topic.partitionMetadata().stream())
                .toList();
    }

    private AbstractResponse ask(AbstractRequest request) throws IOException {
        var header = new RequestHeader(request.apiKey(), request.version(), "probe", ++requests);
        var body = request.serializeWithHeader(header);
        var frame = ByteBuffer.allocate(Integer.BYTES + body.remaining());
        socket.getOutputStream().write(frame.putInt(body.remaining()).put(body).array());
        var in = new DataInputStream(socket.getInputStream());
        var response = new byte[in.readInt()];
        in.readFully(response);
        return AbstractResponse.parseResponse(ByteBuffer.wrap(response), header);
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
