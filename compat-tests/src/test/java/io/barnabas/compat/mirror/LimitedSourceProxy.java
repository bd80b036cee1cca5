package io.barnabas.compat.mirror;

import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;

import io.barnabas.harness.AcceptLoop;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.DescribeConfigsResponseData;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.apache.kafka.common.requests.ProduceRequest;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.requests.RequestUtils;

/** Lets one Apache Kafka look like another product: few APIs in old versions, no topic ids, and config keys of its own. */
final class LimitedSourceProxy implements AutoCloseable {
    private static final Map<ApiKeys, Integer> NEWEST = Map.ofEntries(
            Map.entry(ApiKeys.API_VERSIONS, 3),
            Map.entry(ApiKeys.PRODUCE, 7),
            Map.entry(ApiKeys.FETCH, 11),
            Map.entry(ApiKeys.LIST_OFFSETS, 4),
            Map.entry(ApiKeys.METADATA, 7),
            Map.entry(ApiKeys.OFFSET_COMMIT, 7),
            Map.entry(ApiKeys.OFFSET_FETCH, 7),
            Map.entry(ApiKeys.HEARTBEAT, 3),
            Map.entry(ApiKeys.FIND_COORDINATOR, 2),
            Map.entry(ApiKeys.DESCRIBE_GROUPS, 2),
            Map.entry(ApiKeys.LIST_GROUPS, 2),
            Map.entry(ApiKeys.INIT_PRODUCER_ID, 1),
            Map.entry(ApiKeys.OFFSET_FOR_LEADER_EPOCH, 3),
            Map.entry(ApiKeys.DESCRIBE_CONFIGS, 2));
    private static final Set<String> KEPT_CONFIGS = Set.of("cleanup.policy", "retention.ms", "retention.bytes");
    private static final Map<String, String> OWN_CONFIGS = Map.of(
            "redpanda.remote.write",
            "false",
            "retention.local.target.ms",
            "86400000",
            "delete.retention.ms",
            "-1",
            "segment.ms",
            "-1");

    /** The requests that it has not offered. */
    final List<String> violations = new CopyOnWriteArrayList<>();
    /** It refuses Produce requests beyond so many. */
    final AtomicInteger writesLeft = new AtomicInteger(Integer.MAX_VALUE);

    /** It reports a failure for commits, although Kafka has stored them. */
    volatile boolean failsCommits;

    private final List<Socket> open = new CopyOnWriteArrayList<>();
    private final AcceptLoop server;

    LimitedSourceProxy(int kafkaPort) throws IOException {
        server = new AcceptLoop(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), caller -> {
            open.add(caller);
            new Thread(() -> serve(caller, kafkaPort), "limited-source").start();
        });
    }

    String address() {
        return "127.0.0.1:" + server.port();
    }

    private void serve(Socket caller, int kafkaPort) {
        try (caller;
                var kafka = new Socket(InetAddress.getLoopbackAddress(), kafkaPort)) {
            caller.setTcpNoDelay(true);
            kafka.setTcpNoDelay(true);
            while (true) {
                write(caller, answer(read(caller), kafka));
            }
        } catch (IOException closed) {
            open.remove(caller);
        }
    }

    private ByteBuffer answer(ByteBuffer frame, Socket kafka) throws IOException {
        var rest = frame.duplicate();
        var header = RequestHeader.parse(rest);
        var api = header.apiKey();
        short version = header.apiVersion();
        var request = AbstractRequest.parseRequest(api, version, new ByteBufferAccessor(rest)).request;
        ApiMessage response;
        if (version > NEWEST.getOrDefault(api, -1)) {
            if (api != ApiKeys.API_VERSIONS) {
                violations.add(api + " " + version);
            }
            response = request.getErrorResponse(Errors.UNSUPPORTED_VERSION.exception())
                    .data();
            version = api == ApiKeys.API_VERSIONS ? 0 : version;
        } else if ((request instanceof ListOffsetsRequest list
                        && list.replicaId() != ListOffsetsRequest.CONSUMER_REPLICA_ID)
                || (request instanceof ProduceRequest && writesLeft.getAndDecrement() <= 0)) {
            response =
                    request.getErrorResponse(Errors.INVALID_REQUEST.exception()).data();
        } else {
            write(kafka, frame);
            response = AbstractResponse.parseResponse(read(kafka), header).data();
        }
        if (api == ApiKeys.OFFSET_COMMIT && failsCommits) {
            response = request.getErrorResponse(Errors.UNKNOWN_SERVER_ERROR.exception())
                    .data();
        }
        disguise(response);
        var front = header.toResponseHeader();
        return RequestUtils.serialize(front.data(), front.headerVersion(), response, version);
    }

    private void disguise(ApiMessage response) {
        if (response instanceof ApiVersionsResponseData versions) {
            versions.apiKeys().removeIf(api -> !NEWEST.containsKey(ApiKeys.forId(api.apiKey())));
            versions.apiKeys()
                    .forEach(api -> api.setMaxVersion(
                            NEWEST.get(ApiKeys.forId(api.apiKey())).shortValue()));
            versions.supportedFeatures().clear();
            versions.setFinalizedFeaturesEpoch(-1).finalizedFeatures().clear();
        } else if (response instanceof MetadataResponseData metadata) {
            metadata.setClusterId("redpanda." + metadata.clusterId());
            metadata.brokers().forEach(broker -> broker.setPort(server.port()));
            metadata.topics().forEach(topic -> topic.setIsInternal(false));
        } else if (response instanceof FindCoordinatorResponseData coordinator) {
            coordinator.setPort(server.port());
        } else if (response instanceof DescribeConfigsResponseData described) {
            for (var result : described.results()) {
                result.configs().removeIf(config -> !KEPT_CONFIGS.contains(config.name()));
                OWN_CONFIGS.forEach((key, value) -> result.configs()
                        .add(new DescribeConfigsResponseData.DescribeConfigsResourceResult()
                                .setName(key)
                                .setValue(value)
                                .setConfigSource((byte) 1)));
            }
        }
    }

    private static ByteBuffer read(Socket from) throws IOException {
        var in = new DataInputStream(from.getInputStream());
        var frame = new byte[in.readInt()];
        in.readFully(frame);
        return ByteBuffer.wrap(frame);
    }

    private static void write(Socket to, ByteBuffer frame) throws IOException {
        to.getOutputStream()
                .write(ByteBuffer.allocate(Integer.BYTES + frame.remaining())
                        .putInt(frame.remaining())
                        .put(frame)
                        .array());
    }

    @Override
    public void close() throws IOException {
        server.close();
        for (var socket : open) {
            socket.close();
        }
    }
}
