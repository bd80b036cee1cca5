package io.barnabas.broker.tool.mirror;

import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;

import io.barnabas.broker.client.Client;
import io.barnabas.broker.client.MirrorAlteration;
import io.barnabas.broker.client.RequestPortions;
import io.barnabas.broker.client.RetryWindow;
import io.barnabas.broker.client.connection.ClientClock;
import io.barnabas.protocol.ApiException;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.message.DescribeMirrorResponse;
import io.barnabas.protocol.mirror.MirrorAction;

/** The two clusters of a migration, as one command sees them. All methods throw ApiException with a sentence. */
public final class MirrorClusters {
    public static final String NO_SERVERS =
            "--from is missing. It names brokers of the source, unless bootstrap.servers in its client file does.";

    private static final long SILENCE_MS = 10_000;
    private static final long SPREAD_MS = 10_000;

    /** A single connection may also break by chance. */
    private static final int MOST_REFUSALS = 3;

    private static final int NOTES_AT_ONCE = 500;
    private static final int NOTE_CHARS_AT_ONCE = 200_000;

    private final Client target;
    private final Function<String, Client> sources;
    private final CommandOutput output;
    private final Map<String, Client> opened = new HashMap<>();
    /** The highest revision that this command has seen or caused. */
    private long revision;
    /** The mirror that this command first saw. It never acts on another one, which may be started while it stalls. */
    private String sourceClusterId = "";

    private DescribeMirrorResponse lastSeen;
    private Set<RiskAcceptance> acceptances = Set.of();
    private AccessStatements statements = AccessStatements.NONE;

    /** @param sources connects to the cluster with these bootstrap servers */
    public MirrorClusters(Client target, Function<String, Client> sources, CommandOutput output) {
        this.target = target;
        this.sources = sources;
        this.output = output;
    }

    /** Takes the values of {@code --accept}, and returns this object. */
    public MirrorClusters accepting(Collection<RiskAcceptance> given) {
        acceptances = Set.copyOf(given);
        return this;
    }

    /** From now on, only remembered findings of this kind pass. */
    public void stopAccepting(MigrationRisk risk) {
        accepting(acceptances.stream().filter(given -> given.risk() != risk).toList());
    }

    public boolean accepts(MigrationFinding finding) {
        return finding.isAcceptedBy(acceptances);
    }

    /** Takes what the operator says about permissions with this command, and returns this object. */
    public MirrorClusters stating(AccessStatements given) {
        statements = given;
        return this;
    }

    public AccessStatements statements() {
        return statements;
    }

    /** Lets later commands do without these options. Not for a plan, which changes nothing. */
    public void rememberStatements() {
        if (!statements.equals(AccessStatements.NONE)) {
            note(statements.missingIn(stateWithNotes().notes()));
        }
    }

    public Client target() {
        return target;
    }

    /** The source of the recorded mirror, after a check that its address still leads to it. */
    public Client source() {
        if (lastSeen == null
                || lastSeen.revision() < revision
                || lastSeen.sourceClusterId().isEmpty()) {
            existing(state());
        }
        var servers = lastSeen.sourceServers();
        var expectedId = sourceClusterId;
        var source = source(servers);
        // A command may run for weeks, so each look at the metadata checks that it is still that cluster.
        source.checkMetadata(response -> {
            if (!expectedId.equals(response.clusterId())) {
                source.clusterCheck().forget();
                throw new ApiException(
                        ErrorCode.INCONSISTENT_CLUSTER_ID,
                        servers + " leads to the cluster " + response.clusterId() + ", but the source of the mirror is "
                                + expectedId
                                + ". If the source has a new address, give it to \"barnabas mirror start\".");
            }
        });
        source.metadata(List.of());
        return source;
    }

    /** Whatever cluster is at these addresses. */
    public Client source(String servers) {
        var source = opened.computeIfAbsent(servers, sources);
        source.checkMetadata(any -> {});
        return source;
    }

    /** Whether the recorded source needs TLS or a login, as far as this command has seen. */
    public boolean isSourceSecured() {
        return lastSeen != null && lastSeen.secured();
    }

    public ClientClock clock() {
        return target.clock();
    }

    public CommandOutput output() {
        return output;
    }

    /** Asks all brokers. The answer includes all that this command has changed or seen before. */
    public MirrorState state() {
        return describe(false);
    }

    public MirrorState stateWithNotes() {
        return describe(true);
    }

    /** Waits a while until all brokers know what has changed: a coordinator refuses offsets on an unknown topic. */
    public MirrorState awaitBrokers() {
        var attempts = new RetryWindow(clock(), SPREAD_MS);
        var state = state();
        long newest = state.newest().revision();
        while (state.brokers().values().stream().anyMatch(broker -> broker.revision() < newest) && attempts.another()) {
            state = state();
        }
        return state;
    }

    /** Looks again if something seems to have been changed here: the broker may just not know the last sync yet. */
    public <T> T confirmed(Supplier<T> look, Predicate<T> seemsChangedHere) {
        var first = look.get();
        if (!seemsChangedHere.test(first)) {
            return first;
        }
        awaitBrokers();
        return look.get();
    }

    /** Returns the state if there is a mirror, and refuses otherwise. */
    public static MirrorState existing(MirrorState state) {
        if (!state.exists()) {
            throw new ApiException(
                    ErrorCode.INVALID_REQUEST, "This cluster has no mirror. \"barnabas mirror start\" begins one.");
        }
        return state;
    }

    private MirrorState describe(boolean withNotes) {
        var attempts = target.retryFor(SILENCE_MS);
        int refusals = 0;
        do {
            var brokers = target.brokerIds();
            var answers = target.mirror().describe(brokers, withNotes);
            answers.values().forEach(answer -> Client.check(answer.errorCode(), answer.errorMessage()));
            if (answers.values().stream().anyMatch(answer -> answer.revision() >= revision)) {
                Set<Integer> silent = new TreeSet<>(brokers);
                silent.removeAll(answers.keySet());
                return remember(new MirrorState(answers, silent));
            }
            // Kafka hangs up on a request that it does not know. ApiVersions cannot tell, as ours are not listed there.
            if (lastSeen == null
                    && answers.isEmpty()
                    && !brokers.isEmpty()
                    && target.cluster().answersEverywhere()) {
                refusals++;
            }
        } while (refusals < MOST_REFUSALS && attempts.another());
        throw new ApiException(
                ErrorCode.REQUEST_TIMED_OUT,
                lastSeen == null
                        ? "No broker describes a mirror. --server must name the Barnabas cluster that takes the copy,"
                                + " in a release that has \"barnabas mirror\". Are --server and --from swapped?"
                        : "No broker that knows the newest state of the mirror answers.");
    }

    private MirrorState remember(MirrorState state) {
        var newest = state.newest();
        if (sourceClusterId.isEmpty()) {
            sourceClusterId = newest.sourceClusterId();
        } else if (state.exists() && !sourceClusterId.equals(newest.sourceClusterId())) {
            throw new ApiException(
                    ErrorCode.INCONSISTENT_CLUSTER_ID,
                    "The mirror of " + sourceClusterId + " has ended, and one of " + newest.sourceClusterId()
                            + " has begun, while this command ran.");
        }
        lastSeen = newest;
        revision = newest.revision();
        return state;
    }

    /** Changes the mirror that this command has seen, and returns the turn after the change. */
    public long alter(MirrorAlteration change) {
        if (sourceClusterId.isEmpty()) {
            existing(state());
        }
        return alter(sourceClusterId, change);
    }

    /** The same for the mirror of a source that this cluster may not know yet. */
    public long alter(String sourceId, MirrorAlteration change) {
        var response = target.mirror().alter(sourceId, change);
        revision = Math.max(revision, response.revision());
        if (change.action() == MirrorAction.FINISH) {
            sourceClusterId = "";
        }
        return response.turn();
    }

    /**
     * Changes notes. Many are changed in several steps.
     *
     * @param values null removes a note
     */
    public void note(Map<String, String> values) {
        ToIntFunction<String> chars =
                key -> Objects.requireNonNullElse(values.get(key), "").length();
        for (var many : RequestPortions.of(new TreeSet<>(values.keySet()), NOTES_AT_ONCE)) {
            for (var keys : RequestPortions.of(many, NOTE_CHARS_AT_ONCE, chars)) {
                var change = new MirrorAlteration(MirrorAction.NOTE);
                keys.forEach(key -> change.note(key, values.get(key)));
                alter(change);
            }
        }
    }
}
