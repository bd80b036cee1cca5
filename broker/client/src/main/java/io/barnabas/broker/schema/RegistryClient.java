package io.barnabas.broker.schema;

import java.io.IOException;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;

import com.fasterxml.jackson.jr.ob.JSON;
import io.barnabas.broker.client.Client;
import io.barnabas.broker.client.http.CallLimits;
import io.barnabas.broker.client.http.HttpStatus;
import io.barnabas.broker.schema.RegistryTransport.RestCall;
import io.barnabas.broker.schema.RegistryTransport.RestReply;
import io.barnabas.broker.schema.SchemaException.Kind;

/** Sends requests to a registry with Confluent's API: to one at a URL, or to the built-in one of a cluster. */
public final class RegistryClient implements AutoCloseable {
    private static final int TIMEOUT_MS = 5_000;
    /** A schema of the largest size grows when it is quoted in JSON. */
    private static final int BUILT_IN_ANSWER_BYTES = 4 * CallLimits.MIB;

    private final RegistryTransport transport;
    private final CallLimits lookupLimits;

    /**
     * A client that is thread-safe, and on which closing has no effect.
     *
     * @param urls with commas between them
     * @param clientKeys those of Confluent's clients for TLS and credentials
     * @throws SchemaException if a URL is invalid
     */
    public RegistryClient(String urls, Map<String, String> clientKeys) {
        transport = new HttpRegistryTransport(urls, clientKeys);
        lookupLimits = CallLimits.of(TIMEOUT_MS, CallLimits.MIB);
    }

    /** A client of the built-in registry, for one thread. Closing it closes the client of the cluster. */
    public RegistryClient(Client cluster) {
        transport = new BrokerRegistryTransport(cluster);
        lookupLimits = CallLimits.of(TIMEOUT_MS, BUILT_IN_ANSWER_BYTES);
    }

    /**
     * Whether the built-in registry may have subjects, even if its brokers are down. This costs no request in a cluster
     * without the topic {@code _schemas}.
     */
    public static boolean isBuiltInUsed(Client cluster) {
        return new BrokerRegistryTransport(cluster).isInUse();
    }

    public static boolean isAtAnyBroker(Client cluster) {
        return new BrokerRegistryTransport(cluster).locate();
    }

    /** Whether no registry answers a question about the subject. A refusal is an answer. */
    public boolean isSilentOn(String subject) {
        var path = "/subjects/" + SubjectName.parse(subject).inPath() + "/versions/latest";
        return transport.isSilent(new RestCall("GET", path, "", "the subject " + subject, lookupLimits));
    }

    static SchemaException malformed() {
        return new SchemaException("The answer is not that of a schema registry.");
    }

    /** Whether the URL confines all requests to one context. */
    boolean namesContext() {
        return transport.namesContext();
    }

    RestReply send(RestCall call, AtomicInteger server) throws IOException {
        return transport.send(call, server);
    }

    /**
     * Tries the servers in turn, and returns the JSON of the first answer.
     *
     * @param server the index of the URL to begin with. It moves past each server that fails
     * @param what names the thing in a message, such as "the schema 7"
     * @throws SchemaException if the fault may concern only this thing. Any reader may see the message
     * @throws IOException if the registry cannot be used at all. The message may name its address and our files
     */
    Object get(AtomicInteger server, String path, String what) throws IOException {
        var response = send(new RestCall("GET", path, "", what, lookupLimits), server);
        try {
            return switch (response.status()) {
                case HttpStatus.OK -> JSON.std.anyFrom(response.body());
                case HttpStatus.NOT_FOUND -> {
                    boolean isRegistry = response.hasErrorCode();
                    throw new SchemaException(
                            "The registry does not have " + what + "." + (isRegistry ? "" : " Check its URL."),
                            isRegistry ? Kind.MISSING : Kind.OTHER);
                }
                case HttpStatus.UNAUTHORIZED, HttpStatus.FORBIDDEN ->
                    throw new SchemaException("The registry refuses " + what + " (HTTP status " + response.status()
                            + "). " + transport.adviceOnRefusal());
                default ->
                    throw new SchemaException(
                            "The registry responds with the HTTP status " + response.status() + ".",
                            HttpStatus.isTemporary(response.status()) ? Kind.TEMPORARY : Kind.OTHER);
            };
        } catch (IOException e) {
            throw malformed();
        }
    }

    @Override
    public void close() {
        transport.close();
    }
}
