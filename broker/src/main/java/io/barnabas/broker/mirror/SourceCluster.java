package io.barnabas.broker.mirror;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.IntConsumer;
import java.util.function.IntFunction;
import java.util.function.Supplier;

import io.barnabas.broker.client.connection.HostPort;
import io.barnabas.broker.job.CompletableFutures;
import io.barnabas.broker.peer.Lane;
import io.barnabas.broker.peer.Peers;
import io.barnabas.metadata.image.MirrorSource;
import io.barnabas.protocol.TopicPartition;
import io.barnabas.protocol.message.ApiKey;
import io.barnabas.protocol.message.ApiVersionsRequest;
import io.barnabas.protocol.message.ApiVersionsResponse;
import io.barnabas.protocol.message.MetadataRequest;
import io.barnabas.protocol.message.MetadataRequest.MetadataRequestTopic;
import io.barnabas.protocol.message.MetadataResponse;
import io.barnabas.protocol.message.MetadataResponse.MetadataResponsePartition;
import io.barnabas.protocol.message.MetadataResponse.MetadataResponseTopic;
import io.barnabas.protocol.mirror.SourceVersions;
import io.barnabas.protocol.pacing.ExponentialBackoff;
import io.barnabas.protocol.wire.ApiMessage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The connections to the source, its metadata, and whether it can be reached. Its brokers are asked in turn, so that one
 * with old metadata cannot mislead this broker for long. Used in the {@link MirrorMailbox}, unless a method says otherwise.
 */
final class SourceCluster {
    static final long ANSWER_MS = 10_000;

    private static final Logger LOG = LoggerFactory.getLogger(MirrorManager.class);
    private static final ExponentialBackoff BACKOFF = new ExponentialBackoff(50, 1_000);
    private static final long QUIET_PAUSE_MS = 5_000;
    /** The connection after those of the fetchers. */
    private static final int ASIDE = MirrorFetchers.PER_BROKER + 1;

    private final String clusterId;
    private final List<HostPort> bootstraps;
    private final Peers peers;
    private final MirrorMailbox mailbox;
    private final Supplier<Collection<String>> wantedTopics;
    private final IntConsumer refreshed;

    private volatile Map<Integer, HostPort> brokers = Map.of();
    private final Map<String, MetadataResponseTopic> topics = new HashMap<>();
    private final Map<TopicPartition, MetadataResponsePartition> partitions = new HashMap<>();
    private volatile Contact contact = new Contact(false, null);

    private final Set<Integer> withOldFetch = new HashSet<>();
    private boolean refreshing;
    private boolean wanted;
    private long pauseMs = BACKOFF.firstMs();
    private long refreshedMs;
    private int failures;
    private int brokerTurn;
    private int bootstrapTurn;
    private boolean greeting;

    /** @param problem null if all brokers were reached, or none was tried yet */
    record Contact(boolean reached, String problem) {}

    /** @param refreshed gets the node whose metadata has just arrived */
    SourceCluster(
            MirrorSource source,
            Function<IntFunction<HostPort>, Peers> connector,
            MirrorMailbox mailbox,
            Supplier<Collection<String>> wantedTopics,
            IntConsumer refreshed) {
        this.clusterId = source.clusterId();
        this.bootstraps = Arrays.stream(source.servers().split(","))
                .map(HostPort::parse)
                .filter(Objects::nonNull)
                .toList();
        this.mailbox = mailbox;
        this.wantedTopics = wantedTopics;
        this.refreshed = refreshed;
        this.peers = connector.apply(this::addressOf);
    }

    private HostPort addressOf(int nodeId) {
        if (nodeId >= 0) {
            return brokers.get(nodeId);
        }
        return bootstraps.isEmpty() ? null : bootstraps.get(-1 - nodeId);
    }

    /** Any thread. */
    Peers peers() {
        return peers;
    }

    /** Any thread. */
    Contact contact() {
        return contact;
    }

    Collection<Integer> brokerIds() {
        return brokers.keySet();
    }

    <R extends ApiMessage> CompletionStage<R> ask(int nodeId, ApiMessage request) {
        return peers.send(nodeId, Lane.CONTROL, request, ANSWER_MS);
    }

    /** For a request that the source may hold for seconds: no other waits behind it. */
    <R extends ApiMessage> CompletionStage<R> askAside(int nodeId, ApiMessage request) {
        return peers.send(nodeId, Lane.BULK, ASIDE, request, ANSWER_MS);
    }

    CompletionStage<MetadataResponse> askForMetadata(int nodeId, Collection<String> names) {
        var asked = names.stream().map(name -> new MetadataRequestTopic().name(name));
        return ask(nodeId, new MetadataRequest().allowAutoTopicCreation(false).topics(asked.toList()));
    }

    /** What the newest metadata says about a partition: FetchFrom, Wait or Stop. */
    MirrorVerdict locate(MirrorCopy copy) {
        var topic = topics.get(copy.name().topic());
        if (topic == null) {
            return new MirrorVerdict.Wait(
                    Objects.requireNonNullElse(contact.problem, "The source has not answered yet."));
        }
        // The log of a topic that has moved has the epochs of this cluster.
        int copiedEpoch = copy.wantsRecords() ? copy.highestEpoch() : MirrorRules.NONE;
        var verdict = copy.rules.locate(topic, partitions.get(copy.name()), copiedEpoch);
        return verdict instanceof MirrorVerdict.FetchFrom leader
                        && leader.leaderEpoch() < 0
                        && !comparesEpochs(leader.brokerId())
                ? new MirrorVerdict.Wait(
                        "The source tells no leader epoch, so a loss of records there would go unnoticed.")
                : verdict;
    }

    void refreshIfOld() {
        if (!refreshing && mailbox.steadyMs() - refreshedMs >= QUIET_PAUSE_MS) {
            refreshSoon();
        }
    }

    /** Asks for the metadata. The longer there is a reason to, the longer are the pauses between the requests. */
    void refreshSoon() {
        wanted = true;
        if (refreshing || mailbox.isClosed()) {
            return;
        }
        if (mailbox.steadyMs() - refreshedMs > 2 * BACKOFF.longestMs()) {
            pauseMs = BACKOFF.firstMs();
        }
        wanted = false;
        refreshing = true;
        int nodeId = nextNode();
        mailbox.await(askForMetadata(nodeId, wantedTopics.get()), answer -> take(nodeId, answer), this::failed);
    }

    /** While requests fail, every second one goes to a bootstrap server, because all brokers may have new addresses. */
    private int nextNode() {
        if (brokers.isEmpty() || failures % 2 == 1) {
            return -1 - Math.floorMod(bootstrapTurn++, Math.max(1, bootstraps.size()));
        }
        return List.copyOf(brokers.keySet()).get(Math.floorMod(brokerTurn++, brokers.size()));
    }

    private void take(int nodeId, MetadataResponse answer) {
        if (answer.brokers().isEmpty()) {
            failed("A broker of the source is still starting.");
            return;
        }
        if (!clusterId.equals(answer.clusterId())) {
            failed(addressOf(nodeId) + " belongs to the cluster " + answer.clusterId() + ", not to " + clusterId + ".");
            return;
        }
        var addresses = new TreeMap<Integer, HostPort>();
        answer.brokers().forEach(broker -> addresses.put(broker.nodeId(), new HostPort(broker.host(), broker.port())));
        // Negative ids stand for the bootstrap servers here.
        if (addresses.firstKey() < 0) {
            failed("The source lists a broker with the id " + addresses.firstKey() + ".");
            return;
        }
        brokers = addresses;
        topics.clear();
        partitions.clear();
        for (var topic : answer.topics()) {
            topics.put(topic.name(), topic);
            for (var partition : topic.partitions()) {
                partitions.put(new TopicPartition(topic.name(), partition.partitionIndex()), partition);
            }
        }
        failures = 0;
        pause();
        greetBrokers();
        refreshed.accept(nodeId);
    }

    private void failed(String reason) {
        // One dead bootstrap server among several is no problem.
        if (++failures >= bootstraps.size() * (brokers.isEmpty() ? 1 : 2)) {
            report(reason);
        }
        wanted = true;
        pause();
    }

    private void pause() {
        refreshedMs = mailbox.steadyMs();
        mailbox.postAfter(pauseMs, () -> {
            refreshing = false;
            if (wanted) {
                refreshSoon();
            }
        });
        pauseMs = BACKOFF.after(pauseMs);
    }

    /** Tries all brokers, also those that lead nothing of ours now: any of them may do so later. */
    private void greetBrokers() {
        if (greeting) {
            return;
        }
        greeting = true;
        var greetings = new ArrayList<CompletableFuture<Void>>();
        for (int brokerId : brokers.keySet()) {
            var request = new ApiVersionsRequest()
                    .clientSoftwareName("barnabas-mirror")
                    .clientSoftwareVersion("1");
            greetings.add(this.<ApiVersionsResponse>ask(brokerId, request)
                    .thenAccept(versions -> takeVersions(brokerId, versions))
                    .toCompletableFuture());
        }
        var all = CompletableFutures.allOf(greetings);
        mailbox.await(all, done -> greeted(null), this::greeted);
    }

    /** Any thread. */
    private void takeVersions(int brokerId, ApiVersionsResponse versions) {
        var offered = SourceVersions.in(versions);
        if (!offered.test(ApiKey.FETCH, 0)) {
            // A refusal lists no APIs. The handshake of the connection has checked them.
            return;
        }
        if (!SourceVersions.suffice(offered)) {
            throw new IllegalStateException(
                    "Broker " + brokerId + " of the source is too old. A source needs " + SourceVersions.NEEDED + ".");
        }
        mailbox.post(() -> {
            if (SourceVersions.comparesEpochs(offered) ? withOldFetch.remove(brokerId) : withOldFetch.add(brokerId)) {
                refreshSoon();
            }
        });
    }

    /** Assumed until a broker has told its versions. A Fetch that names an epoch fails in an older version. */
    boolean comparesEpochs(int brokerId) {
        return !withOldFetch.contains(brokerId);
    }

    private void greeted(String problem) {
        greeting = false;
        report(problem);
        if (problem != null) {
            refreshSoon();
        }
    }

    private void report(String problem) {
        if (problem != null && contact.problem == null) {
            LOG.warn("The source of the mirror cannot be reached. This broker keeps trying. {}", problem);
        } else if (problem == null && !contact.reached) {
            LOG.info("All brokers of the mirror's source, the cluster {}, can be reached", clusterId);
        }
        contact = new Contact(problem == null, problem);
    }
}
