package io.barnabas.metadata.quorum;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.rpc.Connection;
import com.alipay.sofa.jraft.rpc.RpcContext;
import com.alipay.sofa.jraft.rpc.RpcProcessor;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.ErrorResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.GetFileRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteResponse;
import com.alipay.sofa.jraft.rpc.impl.PingRequestProcessor;
import com.alipay.sofa.jraft.rpc.impl.core.AppendEntriesRequestProcessor;
import com.alipay.sofa.jraft.rpc.impl.core.GetFileRequestProcessor;
import com.alipay.sofa.jraft.rpc.impl.core.InstallSnapshotRequestProcessor;
import com.alipay.sofa.jraft.rpc.impl.core.RequestVoteRequestProcessor;
import com.alipay.sofa.jraft.rpc.impl.core.TimeoutNowRequestProcessor;
import com.google.protobuf.Message;

/**
 * Passes requests from our transport to JRaft's processors. Only the processors of the Raft protocol are registered,
 * because JRaft's administrative commands need no authorization. Votes have their own thread, so that no snapshot or
 * slow disk delays them. AppendEntries requests have one thread per sender, because they must stay in order. Threads
 * start when requests arrive and end when there are no more.
 */
final class RaftMessageServer {
    private static final int WORK_THREADS = 4;
    private static final int MAX_WAITING = 1_024;
    private static final long IDLE_S = 10;

    private final ThreadPoolExecutor votes = pool("raft-vote-", 1);
    private final ThreadPoolExecutor work = pool("raft-work-", WORK_THREADS);
    private final AppendEntriesRequestProcessor appends = new AppendEntriesRequestProcessor(work);
    private final Map<String, RpcProcessor<Message>> processors = new HashMap<>();
    private final Map<Integer, Link> links = new ConcurrentHashMap<>();
    private final NewVoter self;
    private final LoggedVoters voters;
    private final EarlyElection early;
    private final LongSupplier term;
    private final CommittedEntries committed;
    private final BooleanSupplier maySendSnapshot;
    private volatile boolean closed;

    /** @param term this node's current term */
    RaftMessageServer(
            NewVoter self,
            LoggedVoters voters,
            EarlyElection early,
            LongSupplier term,
            CommittedEntries committed,
            BooleanSupplier maySendSnapshot) {
        this.maySendSnapshot = maySendSnapshot;
        this.voters = voters;
        this.early = early;
        this.committed = committed;
        this.self = self;
        this.term = term;
        register(new RequestVoteRequestProcessor(votes));
        register(new TimeoutNowRequestProcessor(votes));
        register(new PingRequestProcessor(votes));
        register(new InstallSnapshotRequestProcessor(work));
        register(new GetFileRequestProcessor(work));
        register(appends);
    }

    private static ThreadPoolExecutor pool(String prefix, int threads) {
        var number = new AtomicInteger();
        var pool = new ThreadPoolExecutor(
                threads, threads, IDLE_S, TimeUnit.SECONDS, new LinkedBlockingQueue<>(MAX_WAITING), task -> {
                    var thread = new Thread(task, prefix + number.getAndIncrement());
                    thread.setDaemon(true);
                    return thread;
                });
        pool.allowCoreThreadTimeOut(true);
        return pool;
    }

    @SuppressWarnings("unchecked")
    private void register(RpcProcessor<?> processor) {
        processors.put(processor.interest(), (RpcProcessor<Message>) processor);
    }

    /** Implements {@link RaftTransport.Receiver}. */
    void receive(int fromNodeId, byte[] request, Consumer<byte[]> reply) {
        var message = RaftMessages.decode(request);
        var processor = processors.get(message.getClass().getName());
        if (processor == null) {
            throw new IllegalArgumentException(message.getClass().getSimpleName() + " is not a request between nodes");
        }
        if (message instanceof AppendEntriesRequest append) {
            committed.protectFrom(append);
        }
        var link = links.computeIfAbsent(fromNodeId, Link::new);
        var call = new Call(link, RaftMessages.isOfNewVoter(request), answer -> reply.accept(marked(message, answer)));
        try {
            executorOf(processor, link).execute(() -> handle(processor, call, message));
        } catch (RejectedExecutionException e) {
            // This node is overloaded or shutting down, so the request gets no answer and times out. Answers to
            // AppendEntries are numbered, and a missing one would block all later ones. Closing the link prevents that.
            link.close();
        }
    }

    /** Each answer tells whether this node is catching up, which the entries of the request may just have ended. */
    private byte[] marked(Message request, byte[] answer) {
        if (request instanceof AppendEntriesRequest append) {
            self.heard(append);
        }
        return self.isCatchingUp() ? RaftMessages.ofNewVoter(answer) : answer;
    }

    private void handleVote(RpcProcessor<Message> processor, Call call, RequestVoteRequest request) {
        int candidate = call.link().nodeId;
        boolean votes = !self.isCatchingUp();
        // A candidate must have all entries of this node, and in a pair these include all committed ones.
        boolean isOfNewVoter = call.isOfNewVoter() && !(votes && voters.isPairedWith(candidate));
        if (self.refuses(request, isOfNewVoter)) {
            call.sendResponse(vote(false));
        } else if (early.grants(candidate, request) || grantsUnknown(candidate, request)) {
            call.sendResponse(vote(true));
        } else {
            processor.handleRequest(call, voters.withoutEntriesOfRemoval(request));
        }
    }

    private boolean grantsUnknown(int candidate, RequestVoteRequest request) {
        return request.getPreVote()
                && !self.isCatchingUp()
                && early.knowsNoLeader()
                && voters.isUnknownAndAhead(candidate, request);
    }

    private RequestVoteResponse vote(boolean isGranted) {
        return RequestVoteResponse.newBuilder()
                .setTerm(term.getAsLong())
                .setGranted(isGranted)
                .build();
    }

    /**
     * Removes the state of a closed link once more after each request. If the link or the server is closed while a
     * request is being handled, that request may create the state again, together with a thread.
     */
    private void handle(RpcProcessor<Message> processor, Call call, Message message) {
        try {
            if (message instanceof AppendEntriesRequest append) {
                self.heard(append);
            }
            if (message instanceof RequestVoteRequest request) {
                handleVote(processor, call, request);
            } else if (beginsDamagedSnapshot(message)) {
                // After EIO, JRaft would stop the follower.
                call.sendResponse(ErrorResponse.newBuilder()
                        .setErrorCode(RaftError.EINTERNAL.getNumber())
                        .setErrorMsg("the snapshot of the leader is damaged")
                        .build());
            } else {
                processor.handleRequest(call, message);
            }
        } finally {
            if (closed || call.link().closed) {
                call.link().forget();
            }
        }
    }

    private boolean beginsDamagedSnapshot(Message message) {
        return message instanceof GetFileRequest part
                && part.getFilename().equals(SnapshotFile.NAME)
                && part.getOffset() == 0
                && !maySendSnapshot.getAsBoolean();
    }

    /**
     * Returns the thread for a request. JRaft would choose and create the threads for AppendEntries itself, but if it
     * did that while its node shuts down, such a thread would never end.
     */
    private Executor executorOf(RpcProcessor<Message> processor, Link link) {
        if (processor.interest().equals(appends.interest())) {
            return link.inOrder;
        }
        return processor.executor() == null ? work : processor.executor();
    }

    void close() {
        closed = true;
        links.values().forEach(Link::close);
        votes.shutdownNow();
        work.shutdownNow();
    }

    private record Call(Link link, boolean isOfNewVoter, Consumer<byte[]> reply) implements RpcContext {
        @Override
        public void sendResponse(Object response) {
            reply.accept(RaftMessages.encode(response));
        }

        @Override
        public Connection getConnection() {
            return link;
        }

        @Override
        public String getRemoteAddress() {
            return link.name();
        }
    }

    /** The connection to another node. JRaft keeps the state of that node's requests here. */
    private final class Link implements Connection {
        private final int nodeId;
        private final Map<String, Object> attributes = new ConcurrentHashMap<>();
        private final ThreadPoolExecutor inOrder;
        private volatile boolean closed;

        Link(int nodeId) {
            this.nodeId = nodeId;
            this.inOrder = pool("raft-appends-of-n" + nodeId + "-", 1);
        }

        String name() {
            return NodeNames.of(nodeId).toString();
        }

        @Override
        public Object getAttribute(String key) {
            return attributes.get(key);
        }

        @Override
        public void setAttribute(String key, Object value) {
            attributes.put(key, value);
        }

        @Override
        public Object setAttributeIfAbsent(String key, Object value) {
            return attributes.putIfAbsent(key, value);
        }

        /** Drops the state of the other node's requests. Its next request creates it again. */
        @Override
        public void close() {
            closed = true;
            links.remove(nodeId, this);
            inOrder.getQueue().clear();
            inOrder.shutdown();
            forget();
        }

        private void forget() {
            appends.onClosed(name(), this);
        }
    }
}
