package io.spirula.mds.request;

import io.spirula.common.command.CommandInvocation;
import io.spirula.common.command.Json;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.EscapedUtf8;
import io.spirula.common.env.Reactor;
import io.spirula.common.message.cephfs.ClientReply;
import io.spirula.common.message.cephfs.ClientRequest;
import io.spirula.common.message.cephfs.ClientRequestForward;
import io.spirula.common.message.cephfs.FileLock;
import io.spirula.common.message.cephfs.FilePath;
import io.spirula.common.message.cephfs.MdsOp;
import io.spirula.common.message.cephfs.RequestArgs;
import io.spirula.common.metrics.Counter;
import io.spirula.common.metrics.LatencyCounter;
import io.spirula.common.metrics.PerfCounters;
import io.spirula.common.tenant.ThrottleLedger;
import io.spirula.common.types.Errno;
import io.spirula.mds.caps.CoherenceServices;
import io.spirula.mds.state.Cap;
import io.spirula.mds.state.CephxKeyResourceUsage;
import io.spirula.mds.state.ClientWorkQueue;
import io.spirula.mds.state.ErrnoException;
import io.spirula.mds.state.ExportPin;
import io.spirula.mds.state.ExportedSubtree;
import io.spirula.mds.state.FileTree;
import io.spirula.mds.state.Inode;
import io.spirula.mds.state.MdsSession;
import io.spirula.mds.state.MdsSettings;
import io.spirula.mds.state.MessageMemoryEstimator;
import io.spirula.mds.state.RankClusterAccess;
import io.spirula.mds.state.RetryException;
import io.spirula.mds.state.SubtreeMap;
import io.spirula.mds.state.WrongRankException;
import io.spirula.mds.store.RankStorage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs the clients' requests, at most once each, and sends their replies. Ceph: Server. */
public final class RequestServer {
    private static final Logger LOG = LoggerFactory.getLogger(RequestServer.class);
    private static final long MEMORY_WAIT_NANOS = Duration.ofSeconds(30).toNanos();
    private static final int MAX_USED_PINS = 1024;

    /**
     * The number of times that a request is forwarded between ranks without delay. Further forwards happen once a
     * second, because the ranks evidently disagree about the authoritative rank, and need time to reread the metadata
     * pool.
     */
    private static final int QUICK_FORWARDS = 6;

    /**
     * The number of forwards of a request after which rank 0 recalls the subtree and serves the request itself. If
     * metadata is damaged, the ranks might otherwise forward it to each other forever.
     */
    private static final int MAX_FORWARDS = 12;

    /** The number of forwards after which a request fails whose client may not make the subtree return. */
    private static final int MAX_FORWARDS_OF_READERS = 60;

    private final FileTree tree;
    private final RankStorage storage;
    private final RankClusterAccess cluster;
    private final Reactor reactor;
    private final MdsSettings settings;
    private final ClientWorkQueue scheduler;
    private final CoherenceServices coherence;
    final FsChangeHookInvoker hooks;
    final ReplyBuilder replies;

    private final Collection<MdsSession> sessions;
    private final Set<MdsRequest> waiting = new LinkedHashSet<>();
    private final List<MdsRequest> awaitingMemory = new ArrayList<>();
    private final Set<Long> usedPins = new LinkedHashSet<>();
    private final RequestHandler handler;
    private final PerfCounters counters = new PerfCounters("mds");
    private final Counter forwards;
    private final Counter requests;
    private final LatencyCounter replyLatency;
    private IntPredicate isHandingOverTo = _ -> false;

    /**
     * Creates the server.
     *
     * @param sessions a view of all sessions
     */
    public RequestServer(
            FileTree tree,
            RankStorage storage,
            RankClusterAccess cluster,
            Reactor reactor,
            MdsSettings settings,
            ClientWorkQueue scheduler,
            CoherenceServices coherence,
            FsChangeHookInvoker hooks,
            Collection<MdsSession> sessions) {
        this.tree = tree;
        this.storage = storage;
        this.cluster = cluster;
        this.reactor = reactor;
        this.settings = settings;
        this.scheduler = scheduler;
        this.coherence = coherence;
        this.hooks = hooks;
        this.sessions = sessions;
        handler = new RequestHandler(storage, cluster, scheduler);
        replies = new ReplyBuilder(tree, cluster, reactor.clock(), coherence);
        requests = counters.counter("request", PerfCounters.Description.shown("Requests", "req", 10));
        forwards = counters.counter("forward", PerfCounters.Description.shown("Forwarding request", "fwd", 8));
        replyLatency = counters.latency("reply_latency", PerfCounters.Description.shown("Reply latency", "rlat", 10));
    }

    /**
     * Sets the test for ranks that have not confirmed a handover of subtrees yet. Requests are not forwarded to them.
     */
    public void setHandoverCheck(IntPredicate check) {
        isHandingOverTo = check;
    }

    public PerfCounters counters() {
        return counters;
    }

    MdsRequest newRequest(MdsSession session, ClientRequest message, Runnable ended) {
        return new MdsRequest(tree, cluster, reactor.clock(), settings, coherence, this, session, message, ended);
    }

    /** Handles a request. {@code ended} runs when it is carried out, which may be before it is durable. */
    public void handle(MdsSession session, ClientRequest message, Runnable ended) {
        requests.increment();
        coherence.updates().handle(session, message.releases());
        Long created = session.completedRequest(message.tid());
        session.trimCompletedRequests(Math.min(message.oldestTid(), message.tid()));
        // A client that never got the reply to an opening needs its capabilities, so that one runs again.
        boolean opens = !message.isReplay() && (message.op() == MdsOp.OPEN || message.op() == MdsOp.CREATE);
        if (created != null && !opens) {
            coherence.caps().correct(session, message.path().ino());
            if (message.op() == MdsOp.RENAME) {
                coherence.caps().correct(session, message.path2().ino());
            }
            session.dependOn(storage.journal().newestBatch());
            // The kernel rejects the number of the new inode in the reply to a mkdir, mknod or symlink.
            session.send(replies.bare(message, 0, Bytes.EMPTY));
            ended.run();
        } else if (!message.encryption().equals(ClientRequest.Encryption.NONE)) {
            session.send(replies.bare(message, Errno.EOPNOTSUPP, Bytes.EMPTY));
            ended.run();
        } else if (!admits(session.account, message)) {
            scheduler.record(session.account, "requests in flight", ThrottleLedger.Effect.REFUSED);
            session.send(replies.bare(message, Errno.EBUSY, Bytes.EMPTY));
            ended.run();
        } else if (session.beginRequest(message.tid())) {
            MdsRequest request = newRequest(session, message, ended);
            request.createdBefore = created;
            session.account.addRequestBytes(MessageMemoryEstimator.of(message));
            run(request);
        } else {
            ended.run();
        }
    }

    /**
     * Returns whether a request fits within its cephx key's limit of request bytes in flight. Unlock requests get a
     * higher limit, because they let other requests finish.
     */
    private boolean admits(CephxKeyResourceUsage account, ClientRequest message) {
        boolean frees = message.args() instanceof RequestArgs.FileLockArgs args
                && args.lock().type() == FileLock.UNLOCK;
        long most = settings.limits().requestBytesPerKey();
        return account.requestBytes() + MessageMemoryEstimator.of(message) <= (frees ? most * 9 / 8 : most);
    }

    private void forget(MdsRequest request) {
        waiting.remove(request);
        request.session.endRequest(request.message.tid());
        request.session.account.addRequestBytes(-MessageMemoryEstimator.of(request.message));
    }

    /**
     * Delays a request while its cephx key uses more than its share of the MDS's memory, until the key's clients have
     * released caps. Replays are exempt, and so are file lock requests, which have their own limit.
     */
    private void awaitMemory(MdsRequest request) {
        MdsSession session = request.session;
        if (session.account.hasRoomFor(session) || request.op == MdsOp.SETFILELOCK || request.isReplay()) {
            return;
        }
        boolean waits = reactor.clock().nanoTime() - request.startNanos < MEMORY_WAIT_NANOS;
        scheduler.record(
                session.account, "cache memory", waits ? ThrottleLedger.Effect.QUEUED : ThrottleLedger.Effect.REFUSED);
        ErrnoException.unless(waits, Errno.ENOMEM);
        request.release();
        request.settle();
        awaitingMemory.add(request);
        throw new RetryException();
    }

    /** Retries the requests that wait for memory, and those whose deadline has passed. */
    public void tick() {
        awaitingMemory.forEach(this::scheduleLater);
        awaitingMemory.clear();
        List.copyOf(waiting).forEach(MdsRequest::wakeIfOverdue);
    }

    /** Runs a request again when it is the turn of its client's key. */
    void schedule(MdsRequest request) {
        scheduler.submit(request.session.account, 0, () -> run(request));
    }

    /** Schedules a request in a later turn of the reactor. */
    void scheduleLater(MdsRequest request) {
        reactor.execute(request);
    }

    private void run(MdsRequest request) {
        attempt(request);
        request.home = null; // The cache may drop the inode while the request waits.
    }

    private void attempt(MdsRequest request) {
        RequestResult result;
        try {
            result = request.session.isOpen() ? dispatch(request) : RequestResult.error(Errno.ESHUTDOWN);
        } catch (RetryException e) {
            waiting.add(request);
            return;
        } catch (WrongRankException e) {
            redirect(request, e);
            return;
        } catch (ErrnoException e) {
            result = RequestResult.error(e.errno());
        }
        if (result != null) {
            finish(request, result);
        } else {
            waiting.remove(request); // The wait for an advisory lock may take any time.
        }
    }

    /**
     * Forwards a request to the authoritative rank. If it needs inodes of two ranks, their subtrees return to rank 0
     * first.
     */
    private void redirect(MdsRequest request, WrongRankException place) {
        if (request.isReplay()) {
            finish(request, RequestResult.error(Errno.ESTALE));
            return;
        }
        SubtreeMap subtrees = tree.subtrees();
        ExportedSubtree own = request.home == null ? null : subtrees.of(request.home);
        boolean circles = subtrees.self == 0 && request.message.forwards() >= MAX_FORWARDS;
        // The client states the number of forwards, so one that may only read gets no subtree back for it.
        if (circles && request.home == null && place.rank > 0 && !mayWriteIn(request, place)) {
            if (request.message.forwards() >= MAX_FORWARDS_OF_READERS) {
                finish(request, RequestResult.error(Errno.EIO));
                return;
            }
            circles = false;
        }
        boolean crosses = request.home != null || place.rank == WrongRankException.UNKNOWN || circles;
        request.release();
        request.settle();
        if (crosses && (subtrees.self == 0 || place.rank != subtrees.self)) {
            Predicate<ExportedSubtree> needed = subtree -> subtrees.self == 0 ? place.mayBeIn(subtree) : subtree == own;
            Predicate<ExportedSubtree> permitted = needed.and(subtree -> mayRecall(request, subtree));
            if (!subtrees.recall(permitted, request.cause())
                    && subtrees.all().stream().anyMatch(needed)) {
                finish(request, RequestResult.error(Errno.EACCES));
                return;
            }
            request.crossesBorder = true;
        } else if (place.rank != subtrees.self && !isHandingOverTo.test(place.rank)) {
            forward(request, place.rank);
            return;
        }
        waiting.add(request);
        subtrees.await(request);
    }

    /**
     * Returns whether a request may make a subtree return. The permissions in the subtree can be checked only
     * afterwards, so this refuses the requests for which nothing there could be permitted.
     */
    private static boolean mayRecall(MdsRequest request, ExportedSubtree subtree) {
        boolean writes = request.op != null
                && request.op.isWrite()
                && request.op != MdsOp.CREATE
                && request.op != MdsOp.SETFILELOCK;
        return request.session.access().reaches(subtree, writes) || request.isEntitledToRecall;
    }

    private boolean mayWriteIn(MdsRequest request, WrongRankException place) {
        return tree.subtrees().all().stream()
                .anyMatch(subtree ->
                        place.mayBeIn(subtree) && request.session.access().reaches(subtree, true));
    }

    private void forward(MdsRequest request, int rank) {
        forget(request);
        forwards.increment();
        var message = new ClientRequestForward(request.message.tid(), rank, request.message.forwards() + 1);
        Runnable send = () -> request.session.sendAfterMap(cluster, message);
        if (message.forwards() <= QUICK_FORWARDS) {
            send.run();
        } else {
            reactor.schedule(Duration.ofSeconds(1), send);
        }
        request.ended.run();
    }

    /**
     * Returns whether subtree exports must wait for a pending request. That is so on rank 0 if the request spans
     * subtrees, because exports could starve it. It is also so for a resent request that has already completed, because
     * the importing rank would execute it again.
     */
    public boolean blocksExports() {
        return waiting.stream()
                .anyMatch(request -> request.crossesBorder ? tree.subtrees().self == 0 : request.createdBefore != null);
    }

    /**
     * Returns the inode numbers of the directories that have an export pin but in which rank 0 has served requests.
     * They are the candidates for an export. The caller removes those that it handles from the set.
     */
    public Set<Long> usedPins() {
        return usedPins;
    }

    private void notePin(@Nullable Inode used) {
        int ranks = tree.subtrees().self == 0 ? cluster.mdsMap().maxMds() : 0;
        ExportPin pin = used != null && ranks > 1 ? ExportPin.above(used, ranks) : null;
        if (pin != null && usedPins.size() < MAX_USED_PINS) {
            usedPins.add(pin.directory().ino);
        }
    }

    /** Returns the highest inode version that this rank has sent in a reply. */
    public long version() {
        return replies.version;
    }

    /**
     * Makes the inode versions in this rank's replies at least as high as {@code version}, which the exporter of a
     * subtree has reached. Clients ignore an inode with a lower version than they have seen.
     */
    public void continueVersions(long version) {
        replies.version = Math.max(replies.version, version);
    }

    private @Nullable RequestResult dispatch(MdsRequest request) {
        awaitMemory(request);
        if (request.op != null && request.op.isWrite() && storage.journal().isBehind()) {
            storage.journal().whenAdvanced(request);
            throw new RetryException();
        }
        return request.attempt(handler::run);
    }

    void finish(MdsRequest request, RequestResult result) {
        if (LOG.isDebugEnabled()) {
            LOG.debug("{} = {}", CommandInvocation.shown(request.toString()), -result.errno());
        }
        MdsSession session = request.session;
        forget(request);
        request.release();
        if (result.errno() == Errno.EACCES && !probesAncestor(request)) {
            session.denied(request::toString);
        }
        if (request.isReplay() && result.errno() != 0 && session.isOpen()) {
            cluster.logLimit()
                    .log(
                            session.account.key,
                            cluster.log()::warn,
                            () -> "a change of client " + session + " is lost, because its replay fails: " + request.op
                                    + ": " + Errno.textOf(result.errno()));
        }
        if (session.isOpen()) {
            reply(request, result);
        }
        request.settle();
        notePin(request.home);
        replyLatency.add(reactor.clock().nanoTime() - request.startNanos);
        request.ended.run();
    }

    /**
     * Returns whether a denied request is a client's routine lookup of quotas above its mount point, which is not
     * written to the audit log.
     */
    private boolean probesAncestor(MdsRequest request) {
        FilePath path = request.message.path();
        if (request.op == MdsOp.LOOKUPINO) { // The kernel asks for the roots of the realms.
            Inode inode = tree.cache().cached(path.ino());
            return inode != null
                    && (inode.isRoot()
                            || tree.realms().isRealm(inode)
                                    && request.session.access().dependsOn(EscapedUtf8.encode(inode.path())));
        }
        return request.op == MdsOp.GETATTR
                && path.ino() == FilePath.ROOT_INO
                && (path.path().isEmpty() || request.session.access().dependsOn(path.path()));
    }

    private void reply(MdsRequest request, RequestResult result) {
        MdsSession session = request.session;
        boolean early = false;
        if (result.effect() != RequestResult.ReplyTiming.NONE) {
            ResolvedPath target = result.target();
            session.completeRequest(
                    request.message.tid(), result.created() && target != null ? target.existing().ino : 0);

            early = result.effect() == RequestResult.ReplyTiming.REPLAYABLE
                    && settings.earlyReply()
                    && !request.isReplay()
                    && !session.isHeldBack();
            if (!early) {
                session.dependOn(storage.journal().openBatch());
            }
        }
        session.send(replies.build(request, result, !early));
        if (early) {
            ClientReply safe = replies.bare(request.message, 0, Bytes.EMPTY);
            storage.journal().whenDurable(storage.journal().openBatch(), () -> session.send(safe));
        }
    }

    public long requestCount() {
        return requests.value();
    }

    /**
     * Returns whether a path in the MDS auth caps of some client leads through a directory, so that renaming it changes
     * permissions.
     */
    boolean isInGrants(ResolvedPath directory) {
        Bytes path = EscapedUtf8.encode(directory.path());
        return sessions.stream()
                .anyMatch(session -> session.isOpen() && session.access().dependsOn(path));
    }

    List<Inode> inodesWith(Predicate<Cap> test) {
        return sessions.stream()
                .flatMap(s -> s.caps().values().stream())
                .filter(test)
                .map(cap -> cap.inode)
                .distinct()
                .toList();
    }

    /** Describes the requests that have been waiting for at least a while, the oldest first. */
    public List<Json> waitingFor(Duration least) {
        return waiting.stream()
                .filter(request -> reactor.clock().nanoTime() - request.startNanos >= least.toNanos())
                .map(request -> Json.object()
                        .put("description", request.toString())
                        .put("age", (reactor.clock().nanoTime() - request.startNanos) / 1e9))
                .toList();
    }
}
