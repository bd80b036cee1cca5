package io.barnabas.broker.handler.share;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;

import io.barnabas.broker.request.RequestContext;
import io.barnabas.broker.request.ResourceType;
import io.barnabas.broker.share.partition.AcquireLimits;
import io.barnabas.broker.share.partition.DeliveredRecords;
import io.barnabas.broker.share.partition.ShareFetchClaim;
import io.barnabas.broker.share.partition.ShareRules;
import io.barnabas.broker.share.partition.WaitingFetches;
import io.barnabas.broker.share.session.ShareSession;
import io.barnabas.broker.share.session.ShareSessions;
import io.barnabas.broker.time.Timer;
import io.barnabas.metadata.image.ConfigsImage;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.acl.AclOperation;
import io.barnabas.protocol.message.ShareFetchRequest;
import io.barnabas.protocol.message.ShareFetchResponse;

/**
 * One ShareFetch request in progress, on its connection's thread. Its acknowledgements are committed first, because
 * they may make room. Then it passes over its partitions, and asks those that have records until it is full. If it finds
 * none it waits, without a thread and without data.
 */
final class ShareFetchCall implements WaitingFetches.Fetch {
    private static final byte RECORD_LIMIT_MODE = 1;

    /** How much longer than it asked for a request waits for a share partition that is being loaded. */
    private static final long LOADING_GRACE_MS = 1_000;

    private final ShareRequests requests;
    private final RequestContext context;
    private final ShareSession session;
    private final RequestAcknowledgements acknowledgements;
    private final int epoch;
    private final int maxWaitMs;
    private final int minBytes;
    private final int batchSize;
    private final boolean isExact;
    private final boolean onlyAcknowledges;
    private final List<ShareTarget> targets = new ArrayList<>();
    private final CompletableFuture<ShareFetchResponse> answer = new CompletableFuture<>();
    private final AtomicBoolean isWoken = new AtomicBoolean();
    private ShareRules rules;

    /** The configs from which {@link #rules} was read, or older ones. */
    private ConfigsImage configs;

    private long leftRecords;
    private long leftBytes;
    private Wait wait;
    private Timer.Deadline deadline;
    private Runnable endWait;

    /** Whether it has records or an error that the client should have at once. */
    private boolean hasNews;

    private boolean hasRecords;
    private boolean isPassing;
    private boolean isParked;
    private boolean isEnded;

    private enum Wait {
        FOR_RECORDS,
        FOR_LOADING,
        OVER
    }

    ShareFetchCall(
            ShareRequests requests,
            RequestContext context,
            ShareFetchRequest request,
            ShareSession session,
            RequestAcknowledgements acknowledgements,
            int maxBytes) {
        this.requests = requests;
        this.context = context;
        this.session = session;
        this.acknowledgements = acknowledgements;
        configs = requests.cluster().image().configs();
        rules = requests.shares().rules(session.groupId());
        epoch = request.shareSessionEpoch();
        maxWaitMs = request.maxWaitMs();
        minBytes = Math.min(request.minBytes(), maxBytes);
        batchSize = request.batchSize();
        isExact = request.shareAcquireMode() == RECORD_LIMIT_MODE;
        onlyAcknowledges = request.isRenewAck() || epoch == ShareSessions.CLOSING;
        leftRecords = request.maxRecords();
        leftBytes = maxBytes;
        wait = maxWaitMs > 0 ? Wait.FOR_RECORDS : Wait.FOR_LOADING;
    }

    CompletionStage<ShareFetchResponse> start() {
        if (acknowledgements.hasAny()) {
            acknowledgements.apply(requests, context, session, () -> runStep(this::fetch));
        } else {
            runStep(this::fetch);
        }
        return answer;
    }

    /** Runs a step. If it throws, the request fails with the exception; otherwise the client would get no response. */
    private void runStep(Runnable step) {
        try {
            step.run();
        } catch (RuntimeException | Error e) {
            end();
            targets.forEach(target -> target.giveBack(session.memberId()));
            answer.completeExceptionally(e);
        }
    }

    private void post(Runnable step) {
        context.thread().execute(() -> runStep(step));
    }

    private void fetch() {
        if (epoch == ShareSessions.CLOSING) {
            requests.sessions().close(session);
        }
        if (!onlyAcknowledges) {
            for (var entry : session.nextOrder()) {
                var target = new ShareTarget(entry);
                targets.add(target);
                resolve(target);
            }
        }
        if (leftRecords <= 0 || leftBytes <= 0) {
            respond();
        } else {
            pass();
        }
    }

    private void resolve(ShareTarget target) {
        target.resolve(requests, context, session);
        if (target.share != null) {
            target.share.follow(rules);
            if (isParked) {
                target.share.await(this);
            }
        }
    }

    private void pass() {
        if (!isPassing && !isEnded) {
            isPassing = true;
            followConfigs();
            passOn(hasEnoughBytes() ? 0 : targets.size());
        }
    }

    /** The client chooses how long a request waits, so it must not keep the configs with which it began. */
    @SuppressWarnings("ReferenceEquality") // An image keeps the parts that have not changed.
    private void followConfigs() {
        var newest = requests.cluster().image().configs();
        if (newest != configs) {
            configs = newest;
            rules = requests.shares().rules(session.groupId());
            for (var target : targets) {
                if (target.share != null) {
                    target.share.follow(rules);
                }
            }
        }
    }

    private void passOn(int from) {
        for (int i = from; i < targets.size() && leftRecords > 0 && leftBytes > 0; i++) {
            var share = targets.get(i).share;
            if (share != null && share.mayHaveRecords()) {
                share.claim(new ClaimOf(i));
                return;
            }
        }
        isPassing = false;
        respondOrWait();
    }

    private final class ClaimOf implements ShareFetchClaim {
        private final int index;
        private final AcquireLimits demand = new AcquireLimits(
                session.memberId(), (int) leftRecords, isExact, batchSize, (int) leftBytes, !hasRecords);

        ClaimOf(int index) {
            this.index = index;
        }

        @Override
        public AcquireLimits demand() {
            return demand;
        }

        @Override
        public boolean isAbandoned() {
            return session.isEnded();
        }

        @Override
        public void deliver(DeliveredRecords delivery) {
            post(() -> received(index, delivery));
        }
    }

    private void received(int index, DeliveredRecords delivery) {
        targets.get(index).delivery = delivery;
        for (var acquired : delivery.acquired()) {
            leftRecords -= acquired.size();
            hasRecords = true;
        }
        leftBytes -= delivery.records().sizeBytes();
        hasNews |= hasRecords || delivery.error() != ErrorCode.NONE;
        passOn(index + 1);
    }

    /**
     * Acquiring cannot wait for more, so {@code MinBytes} is compared with an estimate beforehand. Less is enough if new
     * records could not enlarge the response.
     */
    private boolean hasEnoughBytes() {
        if (minBytes <= 1 || wait != Wait.FOR_RECORDS) {
            return true;
        }
        long bytes = 0;
        long records = 0;
        boolean allAreFull = true;
        for (var target : targets) {
            var share = target.share;
            if (share != null) {
                if (share.isInOlderSegment()) {
                    return true;
                }
                bytes += share.availableBytes();
                records += share.availableRecords();
                allAreFull &= share.fillsResponse();
            }
        }
        return bytes >= minBytes || records >= leftRecords || allAreFull;
    }

    private void respondOrWait() {
        if (hasNews || session.isEnded()) {
            respond();
            return;
        }
        boolean wasParked = isParked;
        park();
        // Only now, so that no change falls between looking and waiting.
        boolean isServed = false;
        boolean isPreparing = false;
        boolean mayFind = false;
        for (var target : targets) {
            if (target.share != null && target.share.ending() != null) {
                replace(target);
            }
            if (target.share != null) {
                isServed = true;
                isPreparing |= target.share.isPreparing();
                mayFind |= target.share.mayHaveRecords();
            }
        }
        boolean mayWait = wait == Wait.FOR_RECORDS || (wait == Wait.FOR_LOADING && (isPreparing || mayFind));
        if (hasNews || !isServed || !mayWait) {
            respond();
            return;
        }
        if (!wasParked) {
            schedule(wait == Wait.FOR_RECORDS ? maxWaitMs : LOADING_GRACE_MS);
            // The client may have asked for a wait of days.
            endWait = () -> post(this::respondEmpty);
            context.connection().whenInputEnds(this, endWait);
            context.whenMemoryIsNeeded(endWait);
            session.waits(endWait);
        }
        if (mayFind && hasEnoughBytes()) {
            wake();
        }
    }

    private void park() {
        if (!isParked) {
            isParked = true;
            for (var target : targets) {
                if (target.share != null) {
                    target.share.await(this);
                }
            }
        }
    }

    /** Deals with a share partition that was unloaded. */
    private void replace(ShareTarget target) {
        var ending = target.share.ending();
        target.share.stopAwaiting(this);
        if (ending == ErrorCode.NONE) {
            resolve(target);
        } else {
            target.share = null;
            target.delivery = DeliveredRecords.failed(ending);
        }
        hasNews |= target.share == null;
    }

    private void schedule(long delayMs) {
        deadline = requests.timer().schedule(delayMs, () -> post(this::expire));
    }

    private void expire() {
        if (isEnded) {
            return;
        }
        if (wait == Wait.FOR_RECORDS) {
            requests.partitions().expiredWaits().shareFetches().increment();
        }
        wait = wait == Wait.FOR_RECORDS ? Wait.FOR_LOADING : Wait.OVER;
        pass();
        if (!isEnded && wait == Wait.FOR_LOADING) {
            schedule(LOADING_GRACE_MS);
        }
    }

    private void respondEmpty() {
        hasNews = true;
        if (!isPassing && !isEnded) {
            respond();
        }
    }

    @Override
    public boolean wake() {
        if (isWoken.compareAndSet(false, true)) {
            post(() -> {
                isWoken.set(false);
                pass();
            });
        }
        return minBytes <= 1;
    }

    private void respond() {
        end();
        if (hasRecords && (isParked || acknowledgements.hasAny())) {
            withholdForbidden();
        }
        var response = new ShareFetchAnswer(requests.cluster(), context, session, rules.lockMs())
                .of(targets, acknowledgements);
        answer.complete(response);
    }

    /**
     * Checks the ACLs again after a wait. A denied group gets no error here, which would hide the results of the
     * acknowledgements, but at its next request.
     */
    private void withholdForbidden() {
        boolean readsGroup = context.allows(AclOperation.READ, ResourceType.GROUP, session.groupId());
        for (var target : targets) {
            if (target.delivery.acquired().isEmpty()) {
                continue;
            }
            if (!context.allows(AclOperation.READ, ResourceType.TOPIC, target.name.topic())) {
                target.giveBack(session.memberId());
                target.delivery = DeliveredRecords.failed(ErrorCode.TOPIC_AUTHORIZATION_FAILED);
            } else if (!readsGroup) {
                target.giveBack(session.memberId());
            }
        }
    }

    private void end() {
        if (isEnded) {
            return;
        }
        isEnded = true;
        if (deadline != null) {
            deadline.cancel();
            context.connection().whenInputEnds(this, null);
            session.stopsWaiting(endWait);
        }
        for (var target : targets) {
            if (isParked && target.share != null) {
                target.share.stopAwaiting(this);
            }
        }
    }
}
