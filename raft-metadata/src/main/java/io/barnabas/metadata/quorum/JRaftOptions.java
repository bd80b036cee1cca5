package io.barnabas.metadata.quorum;

import java.util.List;

import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.option.NodeOptions;
import com.alipay.sofa.jraft.option.RaftOptions;

/** The settings of JRaft: few threads, no administrative commands, and all writes forced to the disk. */
final class JRaftOptions {
    /**
     * The size of JRaft's queue of proposals. It is larger than the number of proposals that we allow at the same time,
     * because JRaft refuses proposals when its queue is full, and in some cases stops the node.
     */
    static final int RING_ENTRIES = 1_024;

    private static final int MAX_CONNECT_TIMEOUT_MS = 500;
    private static final int MAX_REQUEST_TIMEOUT_MS = 5_000;
    private static final int SNAPSHOT_TIMEOUT_MS = 300_000;
    /** JRaft also wakes a thread at this interval. At 1 ms, that cost an idle node 5 % of a core. */
    private static final int MIN_ELECTION_DELAY_MS = 20;

    private static final int RESPONSE_THREADS = 3;
    private static final int IN_FLIGHT_PER_FOLLOWER = 64;

    /**
     * Thread pools that all nodes of a JVM share. By default, each has as many permanent threads as there are
     * processors.
     */
    private static final List<String> SHARED_POOLS =
            List.of("jraft.closure.threadpool", "jraft.internal.closure.threadpool", "jraft.rpc.closure.threadpool");

    private static final List<String> SHARED_TIMERS =
            List.of("election_timer", "vote_timer", "step_down_timer", "snapshot_timer");

    private static final String IDLE_THREAD_S = "5";

    private JRaftOptions() {}

    /**
     * Limits the threads of the shared pools. Must be called before JRaft's classes are loaded. Values set on the
     * command line take precedence.
     */
    static void limitSharedPools() {
        for (var pool : SHARED_POOLS) {
            setUnlessSet(pool + ".size.min", "0");
            setUnlessSet(pool + ".keepalive.seconds", IDLE_THREAD_S);
        }
        for (var timer : SHARED_TIMERS) {
            setUnlessSet("jraft.timer.global_" + timer + "_workers", "1");
        }
        setUnlessSet("jraft.timer.global_scheduler_workers", "2");
    }

    private static void setUnlessSet(String key, String value) {
        if (System.getProperty(key) == null) {
            System.setProperty(key, value);
        }
    }

    static NodeOptions of(QuorumConfig config) {
        var options = new NodeOptions();
        var voters = new Configuration();
        config.voters().keySet().forEach(voter -> voters.addPeer(NodeNames.of(voter)));
        options.setInitialConf(voters);
        options.setElectionTimeoutMs(config.electionTimeoutMs());
        options.setSnapshotIntervalSecs(0);
        // By default, a node becomes a voter while it lacks up to 1,000 entries. VoterAdmission relies on none.
        options.setCatchupMargin(0);
        options.setDisableCli(true);
        options.setEnableMetrics(false);
        options.setSharedTimerPool(true);
        options.setSharedElectionTimer(true);
        options.setSharedVoteTimer(true);
        options.setSharedStepDownTimer(true);
        options.setSharedSnapshotTimer(true);
        options.setRpcProcessorThreadPoolSize(RESPONSE_THREADS);
        options.setRpcConnectTimeoutMs(Math.min(MAX_CONNECT_TIMEOUT_MS, config.electionTimeoutMs() / 2));
        // If a request is lost, the leader sends nothing more to the follower until this timeout has passed.
        options.setRpcDefaultTimeout(Math.min(MAX_REQUEST_TIMEOUT_MS, 2 * config.electionTimeoutMs()));
        options.setRpcInstallSnapshotTimeout(SNAPSHOT_TIMEOUT_MS);
        options.setRaftOptions(protocol(config));
        return options;
    }

    private static RaftOptions protocol(QuorumConfig config) {
        var options = new RaftOptions();
        options.setSync(true);
        options.setSyncMeta(true);
        options.setEnableLogEntryChecksum(true);
        options.setDisruptorBufferSize(RING_ENTRIES);
        options.setReplicatorPipeline(true);
        options.setMaxReplicatorInflightMsgs(IN_FLIGHT_PER_FOLLOWER);
        options.setElectionHeartbeatFactor(Math.max(2, config.electionTimeoutMs() / config.heartbeatMs()));
        options.setMaxElectionDelayMs(Math.max(MIN_ELECTION_DELAY_MS, config.maxElectionDelayMs()));
        options.setOpenStatistics(false);
        return options;
    }
}
