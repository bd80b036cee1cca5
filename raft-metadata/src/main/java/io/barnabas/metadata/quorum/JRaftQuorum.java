package io.barnabas.metadata.quorum;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import java.util.stream.Stream;

import com.alipay.sofa.jraft.NodeManager;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.closure.ReadIndexClosure;
import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.entity.EnumOutter.EntryType;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.entity.Task;
import com.alipay.sofa.jraft.option.NodeOptions;
import com.alipay.sofa.jraft.util.concurrent.DefaultFixedThreadsExecutorGroupFactory;
import com.alipay.sofa.jraft.util.concurrent.FixedThreadsExecutorGroup;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The metadata quorum on SOFAJRaft 1.4.1. JRaft runs the protocol only; the log, the vote file and the transport are
 * ours. Any thread may call this class. The listener and the callbacks of completed proposals run on JRaft's apply
 * thread and must not block it.
 */
public final class JRaftQuorum implements Quorum {
    /** Maximum number of proposals in flight. Further ones fail at once. */
    static final int MAX_IN_FLIGHT = 256;

    /** Maximum size of a batch. The controller's batches are far smaller. */
    static final int MAX_BATCH_BYTES = 32 << 20;

    private static final Logger LOG = LoggerFactory.getLogger(JRaftQuorum.class);
    /** Maximum time for the only voter to become the leader at the start, which includes replaying the log. */
    private static final long LEADERSHIP_TIMEOUT_MS = 60_000;

    private static final byte[] NO_CONTEXT = {};
    private static final long NO_TIMEOUT = -1;
    private static final long SAVE_PAUSE_MS = 200;
    private static final int MAX_UNWRITTEN = JRaftOptions.RING_ENTRIES / 2;
    private static final int APPEND_THREADS = 2;
    private static final int APPENDS_WAITING = 4_096;

    static {
        JRaftOptions.limitSharedPools();
        JRaftSignal.leaveToTheJvm();
    }

    private final QuorumConfig config;
    private final RaftTransport transport;
    private final boolean areVotersFixed;
    private final Path logDirectory;
    private final Path snapshotDirectory;
    private final MetadataSpace space;
    private final FileRaftStorage storage;
    private final CommittedFile committed;
    private final NewVoter self;
    private final DamageHistory history;
    private final StartupRepair repair;
    private final SnapshotSchedule schedule;
    private final MetadataScan scan;
    private final LoggedVoters logged;
    private final VoterAdmission admission;
    private final RaftMessageClient client;
    private final EarlyElection early;
    private final Semaphore room = new Semaphore(MAX_IN_FLIGHT);
    private final Set<CompletableFuture<Long>> underWay = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean isSaveDue = new AtomicBoolean();
    /** start() sets the fields below; it is called before all other methods. */
    private FileChannel lockFile;

    private volatile long knownCommitted;
    private FixedThreadsExecutorGroup appendThreads;
    private RaftMessageServer server;
    private LogFold fold;

    private volatile NodeImpl node;
    private volatile boolean closed;

    JRaftQuorum(QuorumConfig config, RaftTransport transport, boolean areVotersFixed, MetadataSpace space) {
        this.areVotersFixed = areVotersFixed;
        this.space = space;
        this.config = config;
        this.transport = transport;
        this.logDirectory = config.directory().resolve(FileRaftStorage.LOG_DIRECTORY);
        this.snapshotDirectory = config.directory().resolve(FileRaftStorage.SNAPSHOT_DIRECTORY);
        this.storage = new FileRaftStorage(config.directory(), space, FileRaftLog.SEGMENT_BYTES, this::stopForDamage);
        this.committed = storage.committed();
        this.self = new NewVoter(config.directory(), space, storage.log());
        this.history = new DamageHistory(config.directory(), space);
        this.repair = new StartupRepair(config.directory(), space, storage, self, history);
        this.schedule = new SnapshotSchedule(
                config.snapshotAfterBytes(), config.snapshotIntervalMs(), this::snapshotIfThereIsSpace);
        this.scan = new MetadataScan(storage, history, schedule::replaceAllFiles);
        this.logged = new LoggedVoters(config.nodeId(), storage.log());
        this.admission = new VoterAdmission(
                () -> node.getLastCommittedIndex(), voter -> logged.all().contains(voter));
        this.client = new RaftMessageClient(transport, self, logged, admission, this::notifyLateFollower);
        this.early = new EarlyElection(config.nodeId(), group(), storage.log(), client, this::describe);
    }

    /**
     * Returns the member of a quorum of one, which needs no transport.
     *
     * @throws IllegalArgumentException if there are more voters
     */
    public static JRaftQuorum alone(QuorumConfig config) {
        return alone(config, new MetadataSpace(config.directory(), MetadataSpace.RESERVE_BYTES));
    }

    static JRaftQuorum alone(QuorumConfig config, MetadataSpace space) {
        if (!config.isAlone()) {
            throw new IllegalArgumentException(
                    "controller.quorum.voters has several voters, which need a transport: " + config.voters());
        }
        return new JRaftQuorum(config, null, true, space);
    }

    /**
     * Returns a member of a quorum whose voters never change. They are those of the configuration when the log began.
     *
     * @param transport closed with the quorum
     */
    public static JRaftQuorum over(RaftTransport transport, QuorumConfig config) {
        return new JRaftQuorum(
                config, transport, true, new MetadataSpace(config.directory(), MetadataSpace.RESERVE_BYTES));
    }

    /**
     * Returns a member of a quorum whose voters may change while it runs. The configuration names those of a new quorum.
     *
     * @param transport closed with the quorum
     */
    public static JRaftQuorum changing(RaftTransport transport, QuorumConfig config) {
        return new JRaftQuorum(
                config, transport, false, new MetadataSpace(config.directory(), MetadataSpace.RESERVE_BYTES));
    }

    /**
     * Whether a directory, as in {@link QuorumConfig#directory}, holds a metadata log or a snapshot, or has lost them and
     * gets them back from other voters.
     */
    public static boolean isKeptIn(Path directory) throws IOException {
        if (FileRaftLog.existsIn(directory.resolve(FileRaftStorage.LOG_DIRECTORY))
                || StartupRepair.hasOtherVoters(directory)) {
            return true;
        }
        var snapshots = directory.resolve(FileRaftStorage.SNAPSHOT_DIRECTORY);
        if (!Files.isDirectory(snapshots)) {
            return false;
        }
        try (var found = Files.list(snapshots)) {
            return found.findAny().isPresent();
        }
    }

    @Override
    public void start(QuorumListener listener) throws IOException {
        try {
            prepareDirectory();
            space.open();
            fold = new LogFold(
                    listener,
                    space,
                    schedule,
                    this::saveCommittedIndex,
                    this::saveCommittedIndexSoon,
                    this::standAgainIfFirstVoter);
            self.knows(listener::knownIndex);
            boolean isNew = !isKeptIn(config.directory());
            if (!(isNew && config.isAlone())) {
                self.load(isNew);
                fold.leadership().thenRun(self::caughtUp);
            }
            server = new RaftMessageServer(
                    self,
                    logged,
                    early,
                    storage.vote()::term,
                    new CommittedEntries(
                            storage.log(), () -> Math.max(knownCommitted, fold.committedIndex()), storage.vote()::term),
                    scan::maySendSnapshot);
            repair.openFiles(transport != null);
            storage.vote().standsOnlyIf(() -> !self.isRepairing());
            knownCommitted = committed.read();
            startNode();
            var firstVoters = storage.log().voters().isEmpty()
                    ? configuredVoters()
                    : storage.log().voters();
            // JRaft reports when a change is committed, but not when another leader replaces it.
            var beforeChange = logged.beforeChange();
            fold.beginWith(beforeChange.isEmpty() ? firstVoters : beforeChange);
            boolean isAlone =
                    !self.isRepairing() && beforeChange.isEmpty() && firstVoters.equals(List.of(config.nodeId()));
            if (areVotersFixed) {
                compareVoters();
            }
            if (!storage.log().voters().isEmpty()) {
                noteVoters();
            }
            if (!isAlone) {
                restoreCommittedEntries();
            }
            if (transport != null) {
                transport.listen(this::receive);
            }
            if (isAlone) {
                awaitLeadership();
            }
            scan.start();
        } catch (IOException | RuntimeException e) {
            close();
            throw e;
        }
    }

    /**
     * Refuses the messages of other voters if this node is the only one. The second voter fetches a snapshot before it
     * becomes one, so this is allowed. It may also stand for election while it is added or removed. After a restart,
     * this node may not know yet that voters were added, but then it does not lead.
     */
    private void receive(int fromNodeId, byte[] request, Consumer<byte[]> reply) {
        boolean isAlone = fold.voters().equals(List.of(config.nodeId())) && node.isLeader();
        if (fromNodeId != config.nodeId()
                && isAlone
                && !RaftMessages.asksForSnapshot(request)
                && !logged.hasNamedLately(fromNodeId)) {
            throw new ForeignQuorumException("this node has a metadata log of its own, because it was formatted as the"
                    + " first controller of a new cluster. If it should join the cluster of node " + fromNodeId
                    + ", stop it, empty its log directories, and format them with --no-initial-controllers.");
        }
        server.receive(fromNodeId, request, reply);
    }

    /**
     * If the only voter steps down while it adds a second one, JRaft 1.4.1 gives it a lease that never ends, so it would
     * never stand for election again. One election ends the lease.
     */
    private void standAgainIfFirstVoter() {
        var alone = List.of(config.nodeId());
        if (!closed
                && transport != null
                && (fold.voters().equals(alone) || logged.beforeChange().equals(alone))) {
            early.stand(storage.vote().term(), server);
        }
    }

    /** The node that began a quorum alone joins it like any other after it has lost its files. */
    private List<Integer> configuredVoters() {
        return self.isRepairing() && config.isAlone()
                ? List.of()
                : List.copyOf(config.voters().keySet());
    }

    /** The committed voters may be those of an old snapshot, so only the log can tell that the others are gone. */
    private synchronized void noteVoters() {
        var alone = List.of(config.nodeId());
        if (!alone.containsAll(fold.voters())) {
            repair.noteVoters(true);
        } else if (!closed && repair.hasNotedOthers() && logged.all().equals(alone)) {
            repair.noteVoters(false);
        }
    }

    private void stopForDamage(RaftLogCorruptException damage) {
        fold.failSoon(damage.withRemedy("Start this node again. It then repairs itself, or says what to do."));
    }

    private String group() {
        return NodeNames.groupOf(config.clusterId());
    }

    private void prepareDirectory() throws IOException {
        DurableFiles.makeDirectory(space, config.directory());
        lockFile = FileChannel.open(
                config.directory().resolve(".lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        boolean locked = false;
        try {
            locked = lockFile.tryLock() != null;
        } catch (OverlappingFileLockException e) {
            LOG.debug("Locked in this process", e);
        }
        if (!locked) {
            throw new IOException("Failed to acquire the lock of " + config.directory()
                    + ": another broker is running with these data. Stop it, or use another directory: log.dirs and"
                    + " metadata.log.dir, or the option --data of `bin/barnabas start`.");
        }
        // This also syncs a vote that a killed process has just renamed.
        DurableFiles.makeDirectory(space, snapshotDirectory);
        // Earlier releases left their files readable for everybody, and so does JRaft when it copies a snapshot.
        OwnerOnly.restrict(snapshotDirectory);
        OwnerOnly.restrict(logDirectory);
    }

    /**
     * Passes the entries to the listener that were committed before the last stop. The addresses of added voters are in
     * these entries, and without them the voters could not elect a leader after all have stopped. So is the history by
     * which this node tells the other voters from those that were formatted again.
     */
    private void restoreCommittedEntries() throws IOException {
        long last = knownCommitted;
        for (long index = storage.snapshots().lastIndex() + 1; index <= last; index++) {
            var entry = storage.log().getEntry(index);
            if (entry == null) {
                return;
            }
            if (entry.getType() == EntryType.ENTRY_TYPE_DATA) {
                var batch = new byte[entry.getData().remaining()];
                entry.getData().duplicate().get(batch);
                fold.pass(index, entry.getId().getTerm(), batch);
            }
        }
    }

    /** An entry that only the other voters have on their disks does not count, because it may be missing here. */
    private synchronized void saveCommittedIndex() {
        long index = Math.min(fold.committedIndex(), storage.log().getLastLogIndex());
        if (index > knownCommitted) {
            noteVoters();
            knownCommitted = index;
            committed.write(knownCommitted);
        }
    }

    /** After a crash, a voter must know roughly what it has committed, or other voters could overwrite it unnoticed. */
    private void saveCommittedIndexSoon() {
        if (transport != null && isSaveDue.compareAndSet(false, true)) {
            var saver = new Thread(this::saveCommittedIndexAfterPause, "metadata-committed");
            saver.setDaemon(true);
            saver.start();
        }
    }

    private synchronized void saveCommittedIndexAfterPause() {
        try {
            wait(SAVE_PAUSE_MS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        isSaveDue.set(false);
        if (!closed) {
            saveCommittedIndex();
        }
    }

    private void startNode() throws IOException {
        var self = NodeNames.of(config.nodeId());
        appendThreads = DefaultFixedThreadsExecutorGroupFactory.INSTANCE.newExecutorGroup(
                APPEND_THREADS, "raft-append-n" + config.nodeId() + "-", APPENDS_WAITING, true);
        NodeManager.getInstance().addAddress(self.getEndpoint());
        var starting = new NodeImpl(group(), self);
        node = starting;
        if (!TransportRpcFactory.with(client, () -> starting.init(options()))) {
            throw whyNotStarted();
        }
    }

    private NodeOptions options() {
        var options = JRaftOptions.of(config);
        if (configuredVoters().isEmpty()) {
            options.setInitialConf(new Configuration());
        }
        options.setFsm(fold);
        options.setServiceFactory(storage);
        options.setLogUri(logDirectory.toString());
        options.setRaftMetaUri(config.directory().toString());
        options.setSnapshotUri(snapshotDirectory.toString());
        options.setAppendEntriesExecutors(appendThreads);
        return options;
    }

    /** Finds the reason why JRaft did not start, because JRaft itself does not report it. */
    private IOException whyNotStarted() {
        for (var failure : new Throwable[] {storage.log().failure(), fold.failure()}) {
            if (failure instanceof IOException io) {
                return io;
            }
            if (failure != null) {
                return new IOException(
                        "The metadata in " + config.directory() + " cannot be loaded: " + failure, failure);
            }
        }
        if (NodeManager.getInstance().get(group(), NodeNames.of(config.nodeId())) != null) {
            return new IOException("Node " + config.nodeId() + " of cluster " + config.clusterId()
                    + " is already running in this process.");
        }
        return new RaftLogCorruptException("The metadata log in " + logDirectory + " (entries "
                + storage.log().getFirstLogIndex() + " to " + storage.log().getLastLogIndex()
                + ") does not continue the snapshot in " + snapshotDirectory + ".");
    }

    /**
     * The voters of the log stay, whatever the configuration says: nodes get a new list one after the other, and two
     * lists could have two majorities. Refuses to start if the configuration lacks the addresses of too many of them.
     */
    private void compareVoters() throws IOException {
        var known = storage.log().voters();
        var named = List.copyOf(config.voters().keySet());
        if (known.isEmpty() || known.equals(named)) {
            return;
        }
        var difference = "The metadata log in " + config.directory() + " belongs to the voters " + known
                + ", but the configuration names " + named;
        if (!known.contains(config.nodeId())
                || 2 * known.stream().filter(named::contains).count() <= known.size()) {
            throw new IOException(difference + ". Correct controller.quorum.voters, or replace it by"
                    + " controller.quorum.bootstrap.servers if voters were added or removed while the cluster ran.");
        }
        LOG.warn(
                "{}. The cluster continues with the voters {}, and needs more than half of them. To change the voters,"
                        + " replace controller.quorum.voters by controller.quorum.bootstrap.servers on all nodes,"
                        + " restart them one after the other, and run kafka-metadata-quorum.sh add-controller or"
                        + " remove-controller",
                difference,
                known);
    }

    private void awaitLeadership() throws IOException {
        try {
            fold.leadership().get(LEADERSHIP_TIMEOUT_MS, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while the metadata in " + config.directory() + " was loaded");
        } catch (ExecutionException | TimeoutException e) {
            throw new IOException(
                    "The only controller did not become active in time. Its metadata is in " + config.directory() + ".",
                    e);
        }
    }

    @Override
    public CompletionStage<Long> propose(byte[] recordBatch, long term) {
        if (recordBatch.length > MAX_BATCH_BYTES) {
            return CompletableFuture.failedFuture(new IOException("A batch of " + recordBatch.length
                    + " bytes is larger than " + MAX_BATCH_BYTES + ", the limit of the metadata log."));
        }
        if (!room.tryAcquire()) {
            return CompletableFuture.failedFuture(
                    new IOException("The metadata log already has " + MAX_IN_FLIGHT + " uncommitted batches."));
        }
        var stage = new CompletableFuture<Long>();
        underWay.add(stage);
        stage.whenComplete((index, error) -> {
            underWay.remove(stage);
            room.release();
            if (error == null && fold.voters().size() > 1) {
                notifyFollowers();
                resignIfDiskIsBehind(index);
            }
        });
        try {
            node.apply(new Task(ByteBuffer.wrap(recordBatch), new LogFold.Proposal(stage), term));
        } catch (RuntimeException e) {
            stage.completeExceptionally(new IOException("The metadata log accepts no changes now.", e));
        }
        if (closed) {
            failUnderWay();
        }
        return stage;
    }

    /**
     * The other voters commit without a leader whose disk hangs, but only until JRaft's queue for that disk is full. It
     * resigns no earlier, because JRaft then blocks on this node until the new term is on the disk.
     */
    private void resignIfDiskIsBehind(long committedIndex) {
        if (committedIndex - storage.log().getLastLogIndex() > MAX_UNWRITTEN
                && node.transferLeadershipTo(PeerId.ANY_PEER).isOk()) {
            LOG.warn(
                    "This controller resigns, because its writes to the metadata log in {} are far behind",
                    config.directory());
        }
    }

    @Override
    public CompletionStage<Void> confirmLead() {
        if (node == null || !node.isLeader()) {
            return Quorum.super.confirmLead();
        }
        var confirmed = new CompletableFuture<Void>();
        try {
            node.readIndex(NO_CONTEXT, new ReadIndexClosure(NO_TIMEOUT) {
                @Override
                public void run(Status status, long index, byte[] context) {
                    if (status.isOk()) {
                        confirmed.complete(null);
                    } else {
                        confirmed.completeExceptionally(new IOException(status.getErrorMsg()));
                    }
                }
            });
        } catch (IllegalStateException e) {
            confirmed.completeExceptionally(new IOException("This node is stopping.", e));
        }
        return confirmed;
    }

    /**
     * Makes the leader send a message to all followers at once. Followers learn from the leader's next message that a
     * batch is committed, and the next heartbeat could be much later.
     */
    private void notifyFollowers() {
        node.readIndex(NO_CONTEXT, new ReadIndexClosure(NO_TIMEOUT) {
            @Override
            public void run(Status status, long index, byte[] context) {
                // The result does not matter, only the message that JRaft sends.
            }
        });
    }

    /** If an entry was committed before a follower had it, the message about the commit came too early for it. */
    private void notifyLateFollower(long confirmedIndex) {
        try {
            if (confirmedIndex <= node.getLastCommittedIndex()) {
                notifyFollowers();
            }
        } catch (IllegalStateException e) {
            LOG.debug("This node is stopping", e);
        }
    }

    @Override
    public QuorumState describe() {
        try {
            if (node != null) {
                return describeRunning();
            }
        } catch (IllegalStateException e) {
            LOG.debug("JRaft is starting or stopping", e);
        }
        return new QuorumState(NodeNames.NOBODY, 0, List.of(), List.of(), 0, 0, Map.of());
    }

    private QuorumState describeRunning() {
        boolean leads = node.isLeader();
        List<Integer> learners;
        try {
            learners = leads ? NodeNames.idsOf(node.listLearners()) : List.of();
        } catch (IllegalStateException e) {
            learners = List.of();
        }
        long term = storage.vote().term();
        int leader = NodeNames.idOf(node.getLeaderId());
        // A new leader does not know what is committed until an entry of its own term is. A node that starts would
        // otherwise open its partitions with old metadata, and put the logs of newer topics aside.
        boolean isEarly = leader == config.nodeId() && fold.leadingTerm() != term;
        return new QuorumState(
                isEarly ? NodeNames.NOBODY : leader,
                term,
                fold.voters(),
                learners,
                node.getLastCommittedIndex(),
                storage.log().getLastLogIndex(),
                leads ? client.followers() : Map.of());
    }

    @Override
    public int votedFor() {
        return NodeNames.idOf(storage.vote().getVotedFor());
    }

    @Override
    public long applyingMs() {
        return fold.applyingMs();
    }

    @Override
    public long snapshotBytes() {
        return fold.snapshotBytes();
    }

    @Override
    public long snapshotAgeMs() {
        return fold.snapshotAgeMs();
    }

    @Override
    public List<MetadataDamage> damage() {
        var past = history.recent(self.isRepairing() ? "The node copies the metadata from the active controller." : "");
        return Stream.concat(past.stream(), scan.damage().stream()).toList();
    }

    /** Checks the files now, as the node does every hour. */
    void scan() {
        scan.pass();
    }

    @Override
    public VoterRoll roll() {
        var state = describe();
        var voters = state.voters().isEmpty() || logged.all().isEmpty() ? state.voters() : logged.all();
        // A follower sends no requests, so what it knows of the others is old.
        boolean asksOthers = state.leaderId() == NodeNames.NOBODY || state.leaderId() == config.nodeId();
        IntPredicate refuses = voter -> voter == config.nodeId()
                ? self.isRefusing()
                : asksOthers && !self.isCatchingUp() && client.isCatchingUp(voter);
        return new VoterRoll(voters, voters.stream().filter(refuses::test).toList(), state.lastIndex());
    }

    @Override
    public void watch(IntPredicate isSilent) {
        early.watch(isSilent);
    }

    @Override
    public void startElection(int endedNodeId) {
        if (node != null && !closed) {
            early.start(endedNodeId, server);
        }
    }

    @Override
    public CompletionStage<Void> addVoter(int nodeId) {
        if (areVotersFixed) {
            return Quorum.super.addVoter(nodeId);
        }
        var change = new CompletableFuture<Void>();
        admission.begin(nodeId, change);
        try {
            node.addPeer(NodeNames.of(nodeId), status -> completeChange(change, status));
        } catch (RuntimeException e) {
            change.completeExceptionally(e);
            throw e;
        }
        return change;
    }

    @Override
    public CompletionStage<Void> removeVoter(int nodeId) {
        if (areVotersFixed) {
            return Quorum.super.removeVoter(nodeId);
        }
        var change = new CompletableFuture<Void>();
        node.removePeer(NodeNames.of(nodeId), status -> completeChange(change, status));
        return change;
    }

    private void completeChange(CompletableFuture<Void> change, Status status) {
        VoterChangeException.Reason reason =
                switch (status.getRaftError()) {
                    case EBUSY -> VoterChangeException.Reason.BUSY;
                    case ECATCHUP -> VoterChangeException.Reason.NOT_CAUGHT_UP;
                    // JRaft returns this code also if the leader loses its leadership during the change.
                    case EPERM ->
                        status.getErrorMsg().startsWith("Not leader") ? VoterChangeException.Reason.NOT_LEADING : null;
                    default -> null;
                };
        if (reason == null) {
            complete(change, status);
        } else {
            change.completeExceptionally(new VoterChangeException(reason, status.getErrorMsg()));
        }
    }

    /**
     * Takes a snapshot unless the disk is full, because JRaft stops a node that has no space for one. The log is then
     * not truncated until the next snapshot.
     */
    private boolean snapshotIfThereIsSpace() {
        if (space.isShort()) {
            LOG.warn("No metadata snapshot was taken, because the disk of {} is full", config.directory());
            return false;
        }
        snapshot();
        return true;
    }

    /** Takes a snapshot. The stage completes when it is on the disk. */
    CompletionStage<Void> snapshot() {
        var stage = new CompletableFuture<Void>();
        node.snapshot(status -> complete(stage, status));
        return stage;
    }

    private static void complete(CompletableFuture<Void> stage, Status status) {
        if (status.isOk()) {
            stage.complete(null);
        } else {
            stage.completeExceptionally(new IOException(status.getErrorMsg()));
        }
    }

    @Override
    public void close() {
        if (closed) {
            return;
        }
        closed = true;
        scan.close();
        if (fold != null) {
            fold.close();
        }
        stopNode();
        failUnderWay();
        if (server != null) {
            server.close();
        }
        if (transport != null) {
            transport.close();
        }
        space.close();
        if (lockFile != null) {
            try {
                lockFile.close();
            } catch (IOException e) {
                LOG.warn("Cannot release the lock of {}", config.directory(), e);
            }
        }
    }

    private void stopNode() {
        if (node == null) {
            return;
        }
        storage.log().closing();
        try {
            node.shutdown();
            node.join();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        storage.close();
        saveCommittedIndex();
        synchronized (this) {
            notifyAll();
        }
        appendThreads.shutdownGracefully();
    }

    private void failUnderWay() {
        var closing = new IOException("The metadata log was closed before the batch was committed.");
        List.copyOf(underWay).forEach(stage -> stage.completeExceptionally(closing));
    }
}
