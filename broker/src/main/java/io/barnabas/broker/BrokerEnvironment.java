package io.barnabas.broker;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.IntFunction;

import io.barnabas.broker.client.connection.HostPort;
import io.barnabas.broker.config.BrokerConfig;
import io.barnabas.broker.config.Listener;
import io.barnabas.broker.config.TlsChangeCheck;
import io.barnabas.broker.job.IoJobExecutor;
import io.barnabas.broker.objectstore.ObjectStores;
import io.barnabas.broker.pattern.PatternQueue;
import io.barnabas.broker.peer.Peers;
import io.barnabas.broker.peer.SourceAccess;
import io.barnabas.broker.request.HandlerRegistry;
import io.barnabas.broker.time.ClusterClock;
import io.barnabas.broker.time.Timer;
import io.barnabas.protocol.Uuid;
import io.barnabas.storage.file.Disk;
import io.barnabas.storage.remote.ObjectStore;
import io.barnabas.storage.runtime.Threads;

/**
 * What a {@link BrokerServer} runs on: threads, time, a disk, and the listeners for clients. A test can replace all
 * of it and run a whole broker in one thread, without sockets. Any thread may call every method.
 */
public interface BrokerEnvironment extends AutoCloseable {
    /** Runs the workers on the calling thread, if that is an I/O thread and has time for them. */
    IoJobExecutor ioThreads();

    /** Creates the threads that may wait for one disk. They are closed with this object. */
    Executor diskThreads(String name);

    /** Runs reads that may wait for the disk. */
    Executor readThreads();

    /** Creates threads for other work that may wait for a disk. */
    Threads threads();

    /** Runs the work on the regular expressions of clients. */
    PatternQueue patterns();

    Timer timer();

    ClusterClock clock();

    /** Creates a random id. */
    Uuid newId();

    Disk disk();

    /** Changes whenever the file system of a directory may have lost unflushed writes; empty if that cannot be told. */
    default Optional<String> pageCacheId(Path directory) {
        return Optional.empty();
    }

    /** Opens the store for tiered topics; empty if none is configured. The caller closes it. */
    default Optional<ObjectStore> objectStore(BrokerConfig config) {
        return ObjectStores.open(config, disk());
    }

    /** The advertised listeners, with the ports that were really bound. */
    List<Listener> advertisedListeners();

    /**
     * Creates connections to other brokers. They are closed with this object.
     *
     * @param clusterId a node of another cluster at such an address is not accepted
     * @param addresses the address of a broker; null if it is unknown
     */
    Peers connectTo(String clusterId, IntFunction<HostPort> addresses);

    /**
     * Creates connections to the brokers of the cluster from which topics are copied. The caller closes them, which
     * does not block.
     *
     * @param addresses the address of a broker; null if it is unknown. A negative id stands for a bootstrap server, at
     *     which any node of that cluster may answer
     */
    default Peers connectToSource(SourceAccess access, IntFunction<HostPort> addresses) {
        return connectTo(access.clusterId(), addresses);
    }

    /**
     * Starts to accept clients.
     *
     * @param logFilesToOpen how many more log files the broker may open later. Connections must leave file descriptors
     *     for them
     */
    void serve(HandlerRegistry handlers, int logFilesToOpen);

    /** Checks requests to change the TLS settings of the listeners. */
    default TlsChangeCheck tlsChanges() {
        return TlsChangeCheck.NONE;
    }

    /** Changes {@code max.connections}. */
    void maxConnections(int max);

    /** Closes the connections that the listeners have accepted. Does not block. */
    void closeConnections();

    /** Connections open now. */
    int connectionCount();

    /**
     * Checks whether the I/O threads and the request threads still run tasks. Waits for the former, so the calling
     * thread must be allowed to wait.
     *
     * @return a sentence that names the threads that hang or did not answer within {@code deadlineMs}; else empty
     */
    Optional<String> silentThreads(long deadlineMs);

    /** Waits for a stage for {@code maxMs} at most. A simulated broker does not wait, because it cannot pass time. */
    void await(CompletionStage<Void> stage, long maxMs) throws Exception;

    /** Closes the connections, then ends the threads. No task runs after this method has returned. */
    @Override
    void close();
}
