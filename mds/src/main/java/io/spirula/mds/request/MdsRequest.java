package io.spirula.mds.request;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.env.Clock;
import io.spirula.common.invariant.Invariant;
import io.spirula.common.message.cephfs.CallerCredentials;
import io.spirula.common.message.cephfs.CapBits;
import io.spirula.common.message.cephfs.ClientRequest;
import io.spirula.common.message.cephfs.InodeStat;
import io.spirula.common.message.cephfs.MdsOp;
import io.spirula.common.types.Errno;
import io.spirula.mds.caps.CapCompatibilityRules;
import io.spirula.mds.caps.CapIssuer;
import io.spirula.mds.caps.CoherenceServices;
import io.spirula.mds.state.AncestorSearch;
import io.spirula.mds.state.DamageTable;
import io.spirula.mds.state.Directory;
import io.spirula.mds.state.DirectoryFragment;
import io.spirula.mds.state.ErrnoException;
import io.spirula.mds.state.ExportedSubtree;
import io.spirula.mds.state.FileTree;
import io.spirula.mds.state.Inode;
import io.spirula.mds.state.InodeAttributes;
import io.spirula.mds.state.InodeMemoryCharge;
import io.spirula.mds.state.MdsSession;
import io.spirula.mds.state.MdsSettings;
import io.spirula.mds.state.RankClusterAccess;
import io.spirula.mds.state.RetryException;
import io.spirula.mds.state.SnapRealms;
import io.spirula.mds.state.SnapshotTable;
import io.spirula.mds.state.SubtreeMap;
import io.spirula.mds.state.WrongRankException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A client request in flight, with the cap restrictions that it has placed on inodes. If it has to wait, it is later
 * run again from its start; each run is called an attempt. Each method that needs an inode, a directory or a revocation
 * may throw {@link RetryException}, {@link WrongRankException} or {@link ErrnoException}. Ceph: MDRequest.
 */
final class MdsRequest implements Runnable {
    /**
     * The extra time in the deadline of a snapshot request. The rest of the deadline is two cap revocation timeouts:
     * one to bring all subtrees back to rank 0, and one for the writers to flush.
     */
    private static final Duration SNAPSHOT_SLACK = Duration.ofMinutes(5);

    private static final int MAX_LINK_READS = 8;

    private record CapRestrictedInode(Inode inode, Inode.CapRestriction hold) {}

    final RequestServer server;
    final FileTree tree;
    final MdsSettings settings;
    final CoherenceServices coherence;
    final MdsSession session;
    final ClientRequest message;
    final CallerCredentials caller;
    final @Nullable MdsOp op;
    final long startNanos;

    /**
     * The answers of the {@link io.spirula.mds.hook.FsHook} plugins that were asked to approve this request, by plugin
     * name: 0 or an errno.
     */
    final Map<String, Integer> verdicts = new HashMap<>(0);

    /** The callback that runs when the request has finished or was forwarded. */
    final Runnable ended;

    /**
     * For a resent request that has already completed, the number of the inode that it created, or 0 if it created
     * none. Null for any other request.
     */
    @Nullable
    Long createdBefore;

    boolean hasNewestOsdMap;

    /** The number of times that this readdir request has waited for inodes to be read. */
    int reads;

    /** The dentry key up to which a snapdiff or a listing has found nothing to return, or null. */
    @Nullable
    Bytes comparedKey;

    /** The state of a blockdiff request while it reads the file's objects, or null. */
    @Nullable
    BlockDiff blockDiff;

    /** An inode of this rank that the request needs, so that it cannot be forwarded to another rank; or null. */
    @Nullable
    Inode home;

    /**
     * Whether the request crosses a subtree boundary, so that the subtrees involved must stay with rank 0 until it
     * ends.
     */
    boolean crossesBorder;

    /**
     * Whether the request may make any subtree return that its last attempt has needed: it has passed its permission
     * checks, or has followed a hard link or a snapshot. A number or a path that the client has chosen does not
     * suffice.
     */
    boolean isEntitledToRecall;

    private final RankClusterAccess cluster;
    private final Clock clock;
    private final List<CapRestrictedInode> held = new ArrayList<>(0);
    private final List<Inode> unsettled = new ArrayList<>(2);
    private Set<Inode> charged = Set.of();
    private CapIssuer.@Nullable DirectoryBeingSnapshotted frozen;
    private boolean hasDeadline;
    private int linkReads;

    /**
     * The value that {@link io.spirula.mds.state.NamespaceMutator#changeCount} has as long as the current run of this
     * request has changed nothing. A request must not change anything before it waits, and this value checks that.
     */
    private long expectedChangeCount;

    /**
     * Whether the current run of this request has passed {@link #announce} and is making its change. From then on, it
     * may neither wait nor fail.
     */
    private boolean isChanging;

    private @Nullable ResolvedPath target;
    private @Nullable ResolvedPath source;

    MdsRequest(
            FileTree tree,
            RankClusterAccess cluster,
            Clock clock,
            MdsSettings settings,
            CoherenceServices coherence,
            RequestServer server,
            MdsSession session,
            ClientRequest message,
            Runnable ended) {
        this.server = server;
        this.session = session;
        this.message = message;
        this.ended = ended;
        this.tree = tree;
        this.cluster = cluster;
        this.clock = clock;
        this.settings = settings;
        this.coherence = coherence;
        op = message.op();
        caller = session.access().reduce(message.caller());
        startNanos = clock.nanoTime();
    }

    @Override
    public void run() {
        server.schedule(this);
    }

    /**
     * Returns whether this request is a replay during the recovery after a failover. The client's replay flag is not
     * trusted.
     */
    boolean isReplay() {
        return !coherence.caps().isActive();
    }

    Instant time() {
        return InodeAttributes.plausibleTime(clock, message.stamp());
    }

    ResolvedPath target() {
        target = target == null ? ResolvedPath.resolve(this, message.path()) : target;
        return target;
    }

    /** Resolves the request's second path, such as the source of a rename or link. */
    ResolvedPath source() {
        source = source == null ? ResolvedPath.resolve(this, message.path2()) : source;
        return source;
    }

    /**
     * Runs the request's handler once, and checks that it has changed nothing if it has to wait. A request that waits
     * is later run again from its start, so an earlier change would be repeated or left half done.
     */
    @Nullable
    RequestResult attempt(Function<MdsRequest, @Nullable RequestResult> handler) {
        expectedChangeCount = tree.namespace().changeCount();
        isEntitledToRecall = false;
        try {
            RequestResult result = handler.apply(this);
            boolean hasEffect = result != null && result.effect() != RequestResult.ReplyTiming.NONE;
            Invariant.check(
                    hasEffect == isChanging, "a request has an effect exactly if it has announced a change", this);
            return result;
        } catch (RetryException | WrongRankException | ErrnoException e) {
            Invariant.check(
                    !isChanging && tree.namespace().changeCount() == expectedChangeCount,
                    "a request changes nothing before its last wait or check",
                    this);
            throw e;
        } finally {
            target = null;
            source = null;
        }
    }

    /**
     * Runs work that may change inodes but is not part of this request's own change, such as re-evaluating caps.
     * Exempts it from the rule that a request changes nothing before it waits.
     */
    private void independently(Runnable work) {
        long before = tree.namespace().changeCount();
        work.run();
        expectedChangeCount += tree.namespace().changeCount() - before;
    }

    /** Returns the base inode of the request's first path. */
    Inode base() {
        return inode(message.path().ino());
    }

    /** Returns the inode that an earlier daemon has created for this request, or 0. */
    long createdIno() {
        return createdBefore == null ? 0 : createdBefore;
    }

    Inode inode(long ino) {
        return use(inodeOrReplica(ino));
    }

    Inode inodeOrReplica(long ino) {
        Inode inode = tree.cache().get(ino, this);
        session.observe(inode);
        return inode;
    }

    /**
     * Checks that this rank is authoritative for an inode that the request needs, and returns the inode. From then on,
     * the request cannot be forwarded to another rank.
     */
    Inode use(Inode inode) {
        tree.subtrees().check(inode);
        home = home == null ? inode : home;
        if (tree.subtrees().self != 0 && FsChangeHookInvoker.keepsEvents(inode)) {
            requireRankZero();
        }
        return inode;
    }

    /**
     * Ensures that the request runs on rank 0. On any other rank, aborts the handler; the request is retried after its
     * subtree has returned to rank 0.
     */
    void requireRankZero() {
        if (tree.subtrees().self != 0) {
            throw WrongRankException.rankZero();
        }
    }

    /**
     * Recalls the exported subtrees at and below a directory to rank 0. This precedes a change that those subtrees
     * would inherit, such as a rename of the directory or a new layout.
     */
    void recallBelow(Inode directory) {
        SubtreeMap subtrees = tree.subtrees();
        if (subtrees.self == 0 && (subtrees.isRoot(directory.ino) || subtrees.isAncestor(directory.ino))) {
            recall(subtree -> subtree.isIn(directory.ino));
        }
    }

    /**
     * Recalls all exported subtrees to rank 0, which a change of the snapshots requires. Also makes the request subject
     * to a deadline.
     *
     * <p>The request does not wait for a subtree whose rank is down if the directory's snapshots cannot contain any of
     * its inodes.
     */
    void recallAll(Inode directory) {
        hasDeadline = true;
        ErrnoException.unless(!isOverdue(), Errno.ETIMEDOUT);
        requireRankZero();
        recall(subtree -> !subtree.isDown(cluster.mdsMap())
                || subtree.isIn(directory.ino)
                || directory.isCrossed() && subtree.sharesInodes);
    }

    private boolean isOverdue() {
        Duration limit = settings.revokeTimeout().multipliedBy(2).plus(SNAPSHOT_SLACK);
        return hasDeadline && clock.nanoTime() - startNanos > limit.toNanos();
    }

    /**
     * Wakes a snapshot request that has passed its deadline while waiting for subtrees or caps, so that it is retried
     * and fails.
     */
    void wakeIfOverdue() {
        if (hasDeadline && tree.subtrees().all().stream().anyMatch(subtree -> subtree.isDown(cluster.mdsMap()))) {
            tree.subtrees().wake(); // The request may not need the subtrees that it waits for any more.
        }
        if (isOverdue()) {
            tree.subtrees().wake();
            List.copyOf(held).forEach(each -> coherence.caps().reevaluate(each.inode));
        }
    }

    private void recall(Predicate<ExportedSubtree> which) {
        crossesBorder = true;
        if (tree.subtrees().recall(which, cause())) {
            ErrnoException.unless(!isReplay(), Errno.EINVAL);
            tree.subtrees().await(this);
            throw new RetryException();
        }
    }

    /** Describes this request as the cause of a subtree's return. */
    String cause() {
        return op + " by client " + session;
    }

    /**
     * Returns the inode of a directory entry, which may be a replica of another rank's inode. Reports damage if the
     * inode cannot be read.
     */
    Inode entry(long ino) {
        try {
            Inode inode = inodeOrReplica(ino);
            isEntitledToRecall |=
                    !inode.attributes().isDirectory() && !tree.subtrees().serves(inode);
            return inode;
        } catch (WrongRankException e) {
            isEntitledToRecall = true;
            throw e;
        } catch (ErrnoException e) {
            tree.damage().report(ino, DamageTable.Kind.INODE, "it is part of the tree, but cannot be read");
            throw new ErrnoException(Errno.EIO);
        }
    }

    /**
     * Reads the directories with the names of a hard-linked file, which decide which snapshots contain it. The result
     * is safe without them, so a request waits only a few times for a cache that keeps dropping them.
     */
    void readLinkDirectories(Inode file) {
        if (file.links().size() < 2 || tree.snapshots().all().isEmpty() || linkReads == MAX_LINK_READS) {
            return;
        }
        List<Long> directories = SnapRealms.linkDirectories(file);
        long missing = 0;
        for (long ino : directories.size() > SnapRealms.MAX_LINK_DIRECTORIES ? List.<Long>of() : directories) {
            missing = tree.cache().prefetch(ino) ? missing : ino;
        }
        if (missing != 0) {
            linkReads++;
            tree.cache().get(missing, this);
        }
    }

    /** Returns the inode number of a name in a snapshot or at the head, or 0. */
    long find(Inode directory, Bytes name, long snapshot) {
        return tree.cache().directories().find(directory, name, snapshot, this);
    }

    NavigableMap<Bytes, Directory.Entry> entries(DirectoryFragment fragment) {
        return tree.cache().directories().entries(fragment, this);
    }

    /** Returns whether a directory is known to have lost dentries of a snapshot or the head. */
    boolean hasLostNames(Inode directory, long snapshot) {
        if (directory.directory().isDamaged()) {
            return true;
        }
        boolean hasLost = tree.cache().directories().lostNamesInRepair(directory, snapshot, this);
        if (hasLost) {
            reportSnapshotDamage(directory, snapshot);
        }
        return hasLost;
    }

    /** Returns the inode that a directory names in a snapshot. Its loss is damage of that snapshot. */
    Inode entry(long ino, Inode directory, long snapshot) {
        try {
            return inode(ino);
        } catch (ErrnoException e) {
            reportSnapshotDamage(directory, snapshot);
            throw e;
        }
    }

    /** Reports that a snapshot lacks entries of a directory, unless the snapshot has been removed. */
    void reportSnapshotDamage(Inode directory, long id) {
        SnapshotTable.Snapshot snapshot = tree.snapshots().get(id);
        if (snapshot != null) {
            tree.damage().report(snapshot, directory);
        }
    }

    /** Revokes the other clients' conflicting caps, so that the attributes in a getattr mask are up to date. */
    void readAttributes(Inode inode, int mask) {
        int file = (mask & (CapBits.FILE_SHARED | CapBits.FILE_READ)) != 0 ? CapBits.FILE_SHARED : 0;
        acquire(inode, CapCompatibilityRules.conflicts(mask & CapBits.AUTH_SHARED | file), 0);
        if (file != 0 && inode.needsRecovery()) {
            await(inode);
        }
    }

    /**
     * Waits for the size recovery of a file that is to be shown in a snapshot. Clients cache the attributes in a
     * snapshot for ever.
     */
    void awaitSnapshotSize(@Nullable Inode file) {
        if (file != null && file.needsRecovery()) {
            await(file);
        }
    }

    /**
     * Revokes caps on an inode and keeps them from being issued until the request ends. Waits until the clients have
     * released them.
     *
     * @param fromOthers the cap bits that only the request's client may keep
     * @param fromAll the cap bits that no client may keep
     */
    void acquire(Inode inode, int fromOthers, int fromAll) {
        if (!revoke(inode, fromOthers, fromAll)) {
            await(inode);
        }
    }

    /**
     * Starts the revocations of {@link #acquire} without waiting. Returns whether the clients have released the caps.
     */
    boolean revoke(Inode inode, int fromOthers, int fromAll) {
        var hold = new Inode.CapRestriction(session, fromOthers, fromAll);
        if (isReplay() || CapIssuer.isClear(inode, hold)) {
            return true;
        }
        // A freeze asks once for each of its many inodes.
        if (frozen != null || !held.contains(new CapRestrictedInode(inode, hold))) {
            held.add(new CapRestrictedInode(inode, hold));
            inode.addHold(hold);
            charge(inode);
            independently(() -> coherence.caps().reevaluate(inode));
        }
        return CapIssuer.isClear(inode, hold);
    }

    /**
     * Aborts the request's handler, and runs it again when caps on an inode are released or an operation on its RADOS
     * objects ends.
     */
    void await(Inode inode) {
        ErrnoException.unless(!isReplay(), Errno.EINVAL); // No event comes before the recovery has ended.
        inode.addWaiter(this);
        charge(inode);
        independently(() -> coherence.caps().purgeQueue().examine(inode)); // This may be the event already.
        throw new RetryException();
    }

    /**
     * Charges the memory of an inode that this request keeps in the cache to the client's cephx key. An administrator's
     * snapshot request is exempt, so that it can cover a tree of any size.
     */
    private void charge(Inode inode) {
        charged = charged.isEmpty() ? new LinkedHashSet<>() : charged;
        if ((frozen == null || !session.access().allowsAll()) && charged.add(inode)) {
            InodeMemoryCharge.retain(session.account, inode);
        }
    }

    /** Makes all clients flush what they have written below a directory, and stop writing until the request ends. */
    void freeze(Inode directory) {
        if (frozen == null) {
            frozen = new CapIssuer.DirectoryBeingSnapshotted(directory, directory.isIsolatedSubvolume());
            charge(directory);
            directory.pin();
            coherence.caps().freeze(frozen);
        }
        awaitHeld();
        // This runs again after each wait, because the cache may have dropped the directory of a further link.
        var below = new AncestorSearch(at -> at == directory);
        var subvolumes = new AncestorSearch(Inode::isIsolatedSubvolume);
        server.inodesWith(cap -> (cap.held() & CapBits.ANY_WRITE) != 0).stream()
                .filter(inode -> inode.links().size() > 1
                                && !directory.isIsolatedSubvolume()
                                && subvolumes.nearest(inode) == null
                                && coherence.caps().mayBeLinkedIn(inode, at -> below.nearest(at) != null)
                        || below.nearest(inode) != null)
                .forEach(inode -> revoke(inode, 0, CapBits.ANY_WRITE));
        awaitHeld();
    }

    /**
     * Waits until no snapshot is being taken of a directory or its ancestors. A file that is moved or linked there
     * could delay that snapshot.
     */
    void awaitThaw(Inode directory) {
        Inode frozenAbove = coherence.caps().frozenAbove(directory);
        if (frozenAbove != null) {
            await(frozenAbove);
        }
    }

    private void awaitHeld() {
        for (CapRestrictedInode each : held) {
            if (!CapIssuer.isClear(each.inode, each.hold) || each.inode.needsRecovery()) {
                await(each.inode);
            }
        }
    }

    /**
     * Prepares the change of a dentry: checks that its directory is writable, and revokes the other clients' Fs caps
     * and dentry leases.
     */
    void lockName(ResolvedPath target) {
        ErrnoException.unless(target.snapshot() == InodeStat.HEAD, Errno.EROFS);
        Inode directory = target.directory();

        ErrnoException.unless(!directory.isDeleted(), Errno.ENOENT);
        find(directory, target.name(), InodeStat.HEAD); // The read may reveal damage.
        ErrnoException.unless(!directory.directory().isDamaged(), Errno.EROFS);
        acquire(directory, CapBits.FILE_SHARED | CapBits.FILE_EXCL, 0);
        coherence.leases().revoke(session, target.link(), this);
    }

    /**
     * Performs the last checks before a request makes its change: waits for quiesce locks, asks the
     * {@link io.spirula.mds.hook.FsHook} plugins for approval, and writes to the event log. The change must follow
     * without another wait or error.
     */
    void announce(ResolvedPath target, @Nullable ResolvedPath source) {
        QuiesceRequestGate.await(this, target, source);
        if (FsChangeHookInvoker.mayApply(target) || FsChangeHookInvoker.mayApply(source)) {
            server.hooks.announce(this, target, source);
        }
        isChanging = true;
    }

    /** Schedules a check of an inode's capabilities and pending data operations for after the reply. */
    void settleLater(Inode inode) {
        inode.setLastWriter(session.account);
        unsettled.add(inode);
    }

    /** Releases the request's cap holds, memory charges and snapshot freeze. */
    void release() {
        for (CapRestrictedInode each : held) {
            each.inode.removeHold(each.hold);
            unsettled.add(each.inode);
        }
        held.clear();
        charged.forEach(inode -> InodeMemoryCharge.release(session.account, inode));
        charged = Set.of();
        if (frozen != null) {
            frozen.directory().unpin();
            coherence.caps().thaw(frozen);
            unsettled.add(frozen.directory());
            unsettled.addAll(server.inodesWith(cap -> (cap.wanted() & ~cap.issued() & CapBits.FILE_WRITE) != 0));
            frozen = null;
        }
    }

    void settle() {
        independently(() -> unsettled.forEach(coherence.caps()::reevaluate));
        unsettled.clear();
    }

    @Override
    public String toString() {
        return "client_request(client." + session.id + ":" + message.tid() + " " + op + " " + message.path() + ")";
    }
}
