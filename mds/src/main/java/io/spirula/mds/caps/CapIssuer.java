package io.spirula.mds.caps;

import static io.spirula.common.message.cephfs.CapBits.*;
import static io.spirula.common.message.cephfs.CapBits.FILE_BUFFER;
import static io.spirula.common.message.cephfs.CapBits.FILE_READ;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.env.Reactor;
import io.spirula.common.invariant.Invariant;
import io.spirula.common.message.cephfs.CallerCredentials;
import io.spirula.common.message.cephfs.ClientCaps;
import io.spirula.mds.data.PurgeQueue;
import io.spirula.mds.state.Cap;
import io.spirula.mds.state.FileTree;
import io.spirula.mds.state.Inode;
import io.spirula.mds.state.InodeAttributes;
import io.spirula.mds.state.MdsSession;
import io.spirula.mds.state.RankClusterAccess;
import io.spirula.mds.state.VisibleXattrs;
import io.spirula.mds.store.RankStorage;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Issues and revokes the clients' capabilities on inodes. Ceph: Locker.
 *
 * <p>There are no lock states. After each event on an inode, {@link #reevaluate} derives from the clients' open files
 * and the waiting requests which caps each client must lose and which it can get. Caps are revoked only on a conflict,
 * and caps that a client merely finds useful are offered only in replies, so idle clients get no messages.
 */
public final class CapIssuer {
    private static final long CONTENTION_NANOS = Duration.ofSeconds(5).toNanos();

    private static final int DATA_ACCESS = FILE_READ | ANY_FILE_WRITE;

    /** A directory of which a snapshot is being taken. Clients get no write caps below it meanwhile. */
    public record DirectoryBeingSnapshotted(Inode directory, boolean isIsolatedSubvolume) {}

    private final FileTree tree;
    private final RankStorage storage;
    private final RankClusterAccess cluster;
    private final Reactor reactor;
    private final SnapRealmNotifier realms;
    private final PurgeQueue purgeQueue;
    private final ClientWriteRanges ranges;
    private final QuiesceLocks quiesceLocks = new QuiesceLocks();
    private final Set<Cap> revoking = new LinkedHashSet<>();

    /** The directories whose trees are write-frozen for a snapshot, each with the number of snapshots in progress. */
    private final Map<Inode, Integer> frozen = new HashMap<>();

    /**
     * The number of snapshots in progress whose directory is not an isolated subvolume. While there are any, a file
     * elsewhere may have to lose its write caps too, because it may have a hard link in such a directory.
     */
    private int freezesOutsideSubvolumes;

    /** The inode numbers of the files whose next grant of Fw is delayed until the journal has caught up. */
    private final Set<Long> awaitingJournal = new HashSet<>();

    private long lastId;
    private long count;
    private int epochBarrier;
    private boolean active;
    private boolean isStopping;

    public CapIssuer(
            FileTree tree, RankStorage storage, RankClusterAccess cluster, Reactor reactor, SnapRealmNotifier realms) {
        this.tree = tree;
        this.storage = storage;
        this.cluster = cluster;
        this.reactor = reactor;
        this.realms = realms;
        purgeQueue = new PurgeQueue(tree, storage, cluster, reactor, this::reevaluate);
        ranges = new ClientWriteRanges(tree.namespace(), storage.journal(), cluster);
    }

    public PurgeQueue purgeQueue() {
        return purgeQueue;
    }

    public QuiesceLocks quiesceLocks() {
        return quiesceLocks;
    }

    /** Starts issuing and revoking caps. Called after a failover once all clients have reported their caps. */
    public void activate() {
        active = true;
        lastId = (long) cluster.mdsMap().epoch() << 40;
        raiseEpochBarrier(cluster.osdMap().epoch());
        purgeQueue.start();
    }

    /** Revokes the write caps on some inodes, and issues none any more, because the file system is going down. */
    public void stopWrites(List<Inode> inodes) {
        isStopping = true;
        inodes.forEach(this::reevaluate);
    }

    /** Returns whether the MDS has finished its recovery. Until then, no cap is issued or revoked. */
    public boolean isActive() {
        return active;
    }

    /**
     * Raises the OSD epoch barrier: the OSD map epoch that clients must have before they use new capabilities. This is
     * needed after a client was blocklisted, or has cancelled its writes to a full pool. The barrier never exceeds the
     * epoch of this daemon's own OSD map.
     */
    public void raiseEpochBarrier(int epoch) {
        epochBarrier = Math.max(epochBarrier, Math.min(epoch, cluster.osdMap().epoch()));
    }

    public long count() {
        return count;
    }

    public List<Cap> revoking() {
        return List.copyOf(revoking);
    }

    /**
     * Returns a client's capability on an inode. Creates one without cap bits if the client has none. A write range
     * that is left from an earlier capability of the client stays abandoned, so the file's size is still recovered.
     */
    public Cap capOf(MdsSession session, Inode inode) {
        if (session.capOn(inode.ino) == null) {
            inode.disownRange(session.id);
        }
        return importCap(session, inode);
    }

    /** Returns a client's capability on an inode that comes from another rank, with the client's write range. */
    public Cap importCap(MdsSession session, Inode inode) {
        Cap cap = session.capOn(inode.ino);
        return cap != null ? cap : add(session, inode, ++lastId, 0);
    }

    /** Adds a capability with the cap bits that a client reports, without the write bits that its permissions deny. */
    public Cap add(MdsSession session, Inode inode, long id, int bits) {
        // A range shows that the client has opened the file for writing, whatever its path and mode are by now.
        boolean writable = session.access().mayWrite(inode) || inode.maxSizeOf(session.id) != 0;
        int impossible = (writable ? 0 : ANY_WRITE) | (inode.attributes().isFile() ? 0 : FILE_WRITE | FILE_BUFFER);
        count++;
        return session.addCap(inode, id, bits & ~impossible, writable);
    }

    /** Removes capabilities. A file's size is recovered if the client could still write. */
    public void remove(List<Cap> caps) {
        caps.forEach(this::forget);
        caps.stream().map(cap -> cap.inode).distinct().forEach(this::reevaluate);
    }

    /** Removes a capability without re-evaluating its inode, for an inode that is being exported to another rank. */
    public void forget(Cap cap) {
        cap.session.removeCap(cap);
        revoking.remove(cap);
        count--;
    }

    /** Removes a capability that the client has released after flushing all its dirty data and metadata. */
    public void release(Cap cap) {
        ranges.clear(cap);
        forget(cap);
        reevaluate(cap.inode);
    }

    /** Returns whether all clients have released the caps on an inode that a waiting request needs revoked. */
    public static boolean isClear(Inode inode, Inode.CapRestriction hold) {
        for (Cap cap : inode.caps()) {
            if ((cap.held() & hold.forbids(cap)) != 0) {
                return false;
            }
        }
        return true;
    }

    public void freeze(DirectoryBeingSnapshotted freeze) {
        countFreeze(freeze, 1);
    }

    public void thaw(DirectoryBeingSnapshotted freeze) {
        countFreeze(freeze, -1);
    }

    private void countFreeze(DirectoryBeingSnapshotted freeze, int added) {
        frozen.merge(freeze.directory, added, Integer::sum);
        frozen.remove(freeze.directory, 0);
        freezesOutsideSubvolumes += freeze.isIsolatedSubvolume ? 0 : added;
    }

    /** Returns whether any non-primary hard link of a file is in a directory that passes a test or is not cached. */
    public boolean mayBeLinkedIn(Inode file, Predicate<Inode> test) {
        return file.links().stream().skip(1).anyMatch(link -> {
            Inode directory = tree.cache().cached(link.directory());
            return directory == null || test.test(directory);
        });
    }

    /** Returns the nearest directory, from an inode upwards, that is write-frozen for a snapshot; or null. */
    public @Nullable Inode frozenAbove(Inode inode) {
        return frozen.isEmpty() ? null : Inode.nearest(inode, frozen::containsKey);
    }

    private boolean isFrozen(Inode inode) {
        return frozenAbove(inode) != null;
    }

    /**
     * Issues the cap bits that a request's reply carries: the bits that the client's open files need, and the
     * {@code offered} bits that conflict with no other client.
     */
    public void issueInReply(Cap cap, int offered) {
        int bits = cap.issued() | PIN;
        if (!cap.isRevoking()) {
            // A reply has no epoch barrier. The bits for the OSDs then follow in a message of their own.
            int fenced = cap.session.epochBarrier() < epochBarrier ? FILE_READ | FILE_WRITE | FILE_BUFFER : 0;
            var holders = new InodeCapSummary(cap.inode);
            bits |= grantable(cap, (offered | holders.due(cap)) & ~fenced, holders);
        }
        if ((bits & FILE_WRITE) != 0) {
            ranges.extend(cap, cap.wantedMaxSize());
        }
        cap.issueInReply(bits);
    }

    /** Raises a client's max_size after it has asked to write up to an offset, or has reported that the file grew. */
    void extend(Cap cap, long wantedMaxSize) {
        cap.setWantedMaxSize(wantedMaxSize);
        if (active && (cap.issued() & FILE_WRITE) != 0 && ranges.extend(cap, wantedMaxSize)) {
            issueAndSend(cap, cap.issued());
        }
    }

    /**
     * Revokes and grants capabilities until they match the open files and waiting requests of an inode, and wakes its
     * waiters.
     */
    public void reevaluate(Inode inode) {
        if (!active || inode.isReplica()) {
            return;
        }
        var holders = new InodeCapSummary(inode);
        for (Cap cap : inode.caps()) {
            int lost = cap.issued() & forbidden(cap, holders);
            if (lost != 0) {
                revoke(cap, lost);
            }
            if (!cap.isRevoking()) {
                revoking.remove(cap);
            }
        }
        if (holders.sharesInlineData) {
            moveInlineData(inode);
        }
        holders = new InodeCapSummary(inode); // Stays valid below: the caps due to clients never conflict.
        int granted = 0;
        for (Cap cap : inode.caps()) {
            int ofOthers = granted | holders.heldByOthers(cap);
            int before = cap.issued();
            grantDue(cap, holders);
            int added = cap.issued() & ~before;
            Invariant.check(
                    (added & CapCompatibilityRules.conflicts(ofOthers)) == 0,
                    "a grant conflicts with no other client",
                    inode);
            granted |= added;
        }
        purgeQueue.examine(inode);
        inode.wakeWaiters(reactor);
    }

    /**
     * Marks a file's inline data to be moved to the data pool by the purge queue. Does nothing while a client has caps
     * to read or write the data.
     */
    private void moveInlineData(Inode file) {
        if (!file.mustWaitForData()
                && tree.subtrees().serves(file)
                && file.caps().stream().allMatch(cap -> (cap.held() & DATA_ACCESS) == 0)) {
            tree.namespace()
                    .update(file, null, now -> now.setInline(now.inline().leaving()));
            file.markHasObjects();
        }
    }

    private void revoke(Cap cap, int bits) {
        if (revoking.add(cap)) {
            cap.setRevokedAtNanos(reactor.clock().nanoTime());
        }
        cap.inode.markContendedUntil(reactor.clock().nanoTime() + CONTENTION_NANOS);
        issueAndSend(cap, cap.issued() & ~bits);
        dropIfExpired(cap);
    }

    /**
     * Completes the revocation of read caps without an acknowledgement if the client's session has timed out, and
     * returns whether it has. That is safe because such a client stops using its caps, and gets the revocation before
     * its session is renewed.
     *
     * <p>After a failover, the next MDS must {@linkplain #resume repeat} the revocation, so the session's expiry is
     * journaled first. Until that record is durable, the revocation stays pending, and a later call completes it.
     */
    public boolean dropIfExpired(Cap cap) {
        long silence = reactor.clock().nanoTime() - cap.session.renewedAtNanos();
        boolean expired = (cap.held() & ~cap.issued() & ANY_WRITE) == 0
                && silence > cap.session.timeout(cluster.mdsMap()).toNanos()
                && !tree.subtrees().isMoving(cap.inode); // A migration has to learn which files the client has open.
        if (expired && cap.session.expire()) {
            cap.confirm(cap.seq(), cap.issued());
        }
        return expired;
    }

    private void grantDue(Cap cap, InodeCapSummary holders) {
        int due = holders.due(cap);
        if (((cap.held() | due) & ANY_FILE_WRITE) == 0 && holders.hasRange(cap)) {
            ranges.clear(cap);
        }
        if ((due & ~cap.issued()) == 0 || cap.isRevoking() || !cap.session.isOpen()) {
            return;
        }
        int added = grantable(cap, due, holders);
        if ((added & FILE_WRITE) != 0) {
            if (ranges.mustWait(cap.inode)) {
                settleAfterJournal(cap.inode.ino);
                return;
            }
            ranges.extend(cap, cap.wantedMaxSize());
            if (tree.realms().isIndependentFile(cap.inode)) {
                realms.announceRealm(cap);
            }
        }
        if (added != 0) {
            issueAndSend(cap, cap.issued() | added);
        }
    }

    /** Returns those of some cap bits that a client lacks and can get now. */
    private int grantable(Cap cap, int bits, InodeCapSummary holders) {
        int added = bits & ~cap.issued() & ~forbidden(cap, holders) & ~unavailable(cap, holders);
        if (CapCompatibilityRules.writesPastCache(cap.issued() | added)) {
            added &= ~((added & FILE_CACHE) != 0 ? FILE_CACHE : FILE_WRITE); // The bit follows together with Fb.
        }
        return added;
    }

    private void settleAfterJournal(long ino) {
        if (awaitingJournal.add(ino)) {
            storage.journal()
                    .whenAdvanced(() -> reactor.execute(() -> {
                        awaitingJournal.remove(ino);
                        Inode file = tree.cache().cached(ino);
                        if (file != null) {
                            reevaluate(file);
                        }
                    }));
        }
    }

    /**
     * Sends an inode's new link count to the clients with caps on it, so that they drop a deleted inode from their
     * caches.
     */
    public void announceLinks(Inode inode, MdsSession requester) {
        for (Cap cap : inode.caps()) {
            boolean concerned = cap.session == requester ? (cap.issued() & LINK_SHARED) != 0 : inode.isDeleted();
            if (active && concerned && (cap.held() & ~cap.issued() & LINK_SHARED) == 0) {
                issueAndSend(cap, cap.issued() | LINK_SHARED);
            }
        }
    }

    /**
     * Sends a client the current attributes of an inode, if it caches them under Fs. Used when the client's request has
     * changed an inode that the reply does not include.
     */
    public void refresh(MdsSession session, Inode inode) {
        Cap cap = session.capOn(inode.ino);
        if (active && cap != null && (cap.issued() & FILE_SHARED) != 0) {
            issueAndSend(cap, cap.issued());
        }
    }

    /**
     * Updates a client's cache of an inode that its request has changed but that the reply does not include. Revokes Fs
     * and Fx if the client caches a directory's entries, and otherwise sends the current attributes.
     */
    public void correct(MdsSession session, long ino) {
        Cap cap = session.capOn(ino);
        if (!active || cap == null) {
            return;
        }
        if (cap.inode.attributes().isDirectory() && (cap.issued() & FILE_SHARED) != 0) {
            revoke(cap, FILE_SHARED | FILE_EXCL);
        } else {
            issueAndSend(cap, cap.issued());
        }
    }

    /**
     * Re-evaluates the caps on an inode that clients have reported in their reconnect, and resends max_size. A client
     * whose session had expired loses all cap bits, because it may have missed their revocation.
     */
    public void resume(Inode inode) {
        for (Cap cap : inode.caps()) {
            if (cap.session.hasExpired() && cap.issued() != PIN) {
                revoke(cap, ~PIN);
            } else if ((cap.issued() & FILE_WRITE) != 0 && cap.isWritable()) {
                ranges.extend(cap, cap.wantedMaxSize()); // A client asks only once, perhaps during the recovery.
                issueAndSend(cap, cap.issued());
            }
        }
        if (!inode.isPurged()) {
            reevaluate(inode);
        }
    }

    /**
     * Revokes all caps on an inode that is about to be exported to another rank. A client whose session has timed out
     * may have lost its caps without acknowledging that, and may still use them. To get an acknowledgement before the
     * export, such a client is granted Ls, which is then revoked. So is every client once there have been snapshots,
     * because a late message about a snap realm from this rank would undo a newer one from the importing rank.
     */
    public void revokeForExport(Inode inode) {
        for (Cap cap : inode.caps()) {
            if ((cap.session.hasExpired() || tree.snapshots().seq() > 1) && cap.held() == PIN) {
                issueAndSend(cap, PIN | LINK_SHARED);
            }
        }
        reevaluate(inode);
    }

    /** Makes all clients forget the entries of a directory that a scrub has changed. */
    public void invalidate(Inode directory) {
        directory.caps().stream()
                .filter(cap -> (cap.issued() & FILE_SHARED) != 0)
                .forEach(cap -> revoke(cap, FILE_SHARED | FILE_EXCL));
    }

    /** Makes all clients forget the link count of a file, after a scrub has dropped one of its names. */
    public void invalidateLinkCount(Inode file) {
        file.caps().stream().filter(cap -> (cap.issued() & LINK_SHARED) != 0).forEach(cap -> revoke(cap, LINK_SHARED));
    }

    /**
     * Returns the cap bits that must be revoked from a client, because of other clients, waiting requests, a migration
     * or a quiesce.
     */
    private int forbidden(Cap cap, InodeCapSummary holders) {
        if (tree.subtrees().isMoving(cap.inode) || tree.subtrees().isOfLaggard(cap)) {
            return ~PIN;
        }
        // A client that may not buffer moves inline data to the pool, so that the record stops growing.
        int bits = cap.inode.historyBytes() > Inode.MAX_HISTORY_BYTES
                        && cap.inode.attributes().inline().isInline()
                ? FILE_BUFFER
                : 0;
        bits |= holders.sharesInlineData ? DATA_ACCESS : 0;
        bits |= CapCompatibilityRules.conflicts(holders.dueToOthers(cap));
        bits |= quiesceLocks.of(cap.inode).isEmpty() && !isStopping ? 0 : ANY_WRITE;
        bits |= holders.forbiddenByRequests(cap);
        int kept = cap.issued() & ~bits;
        int eventual = kept | holders.due(cap) & ~bits;
        return CapCompatibilityRules.writesPastCache(kept) || CapCompatibilityRules.writesPastCache(eventual)
                ? bits | FILE_CACHE
                : bits;
    }

    /**
     * Returns the cap bits that cannot be granted to a client yet, for example because another client still holds
     * conflicting ones.
     */
    private int unavailable(Cap cap, InodeCapSummary holders) {
        Inode inode = cap.inode;
        int bits = cap.isWritable() ? 0 : ANY_WRITE;
        bits |= CapCompatibilityRules.conflicts(holders.heldByOthers(cap));
        if (!frozen.isEmpty()
                && (inode.links().size() > 1
                                && Inode.nearest(inode, Inode::isIsolatedSubvolume) == null
                                && freezesOutsideSubvolumes > 0
                                && mayBeLinkedIn(inode, this::isFrozen)
                        || isFrozen(inode))) {
            bits |= ANY_WRITE;
        }
        return holders.mustWaitForData ? bits | ANY_FILE : bits;
    }

    private void issueAndSend(Cap cap, int bits) {
        Invariant.check(active, "no capability changes before the clients have reported theirs", cap.inode);

        int op = (cap.issued() & ~bits) != 0 ? ClientCaps.REVOKE : ClientCaps.GRANT;
        cap.issue(bits);
        send(cap, op, ClientCaps.CapPeer.NONE);
    }

    /**
     * Returns the xattrs for a cap message, or no bytes if the client has them or may not cache them. The revocation of
     * many caps at once could otherwise overdraw the memory of the client's cephx key.
     */
    private static Bytes takeUnsentXattrs(Cap cap, VisibleXattrs xattrs) {
        if ((cap.issued() & XATTR_SHARED) == 0 || cap.sentXattrVersion() == xattrs.version()) {
            return Bytes.EMPTY;
        }
        cap.setSentXattrVersion(xattrs.version());
        return xattrs.encoded();
    }

    void send(Cap cap, int op, ClientCaps.CapPeer move) {
        Inode inode = cap.inode;
        InodeAttributes a = inode.attributes();
        var state = new ClientCaps.CapState(
                inode.ino, tree.realms().of(inode), cap.id, cap.seq(), cap.replySeq(), cap.issued(), cap.wanted(), 0);
        VisibleXattrs xattrs = VisibleXattrs.of(cap.session, inode, a);
        var attributes = new ClientCaps.CapInodeAttributes(
                a.owner(),
                a.linkCount(),
                xattrs.version(),
                takeUnsentXattrs(cap, xattrs),
                a.size(),
                a.times(),
                a.layout(),
                cap.session.inlineDataOf(inode, a),
                a.changeAttr(),
                a.files(),
                a.subdirectories());
        cap.session.observe(inode);
        cap.session.setEpochBarrier(epochBarrier);
        cap.session.send(new ClientCaps(
                0,
                op,
                state,
                0,
                attributes,
                inode.maxSizeOf(cap.session.id),
                epochBarrier,
                0,
                CallerCredentials.ROOT,
                0,
                move));
    }
}
