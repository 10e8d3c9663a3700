package io.spirula.mds.caps;

import static io.spirula.common.message.cephfs.CapBits.*;
import static io.spirula.common.message.cephfs.CapBits.FILE_BUFFER;
import static io.spirula.common.message.cephfs.CapBits.FILE_READ;

import io.spirula.common.message.cephfs.Caller;
import io.spirula.common.message.cephfs.ClientCaps;
import io.spirula.mds.Invariant;
import io.spirula.mds.data.PurgeQueue;
import io.spirula.mds.state.Cap;
import io.spirula.mds.state.Inode;
import io.spirula.mds.state.InodeAttributes;
import io.spirula.mds.state.MdsSession;
import io.spirula.mds.state.RankContext;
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
 * <p>There are no lock states. After each event on an inode, {@link #settle} derives from the clients' open files and
 * the waiting requests what each client must lose and what it can get. Bits are revoked only if someone else needs
 * that, and bits that a client merely finds useful are offered only in replies, so idle clients get no messages.
 */
public final class CapIssuer {
    private static final long CONTENTION_NANOS = Duration.ofSeconds(5).toNanos();

    private static final int DATA_ACCESS = FILE_READ | ANY_FILE_WRITE;

    /** A directory whose snapshot is being taken. */
    public record Freeze(Inode directory, boolean isSubvolume) {}

    private final RankContext fs;
    private final PurgeQueue purgeQueue;
    private final ClientWriteRanges ranges;
    private final QuiesceLocks quiesceLocks = new QuiesceLocks();
    private final Set<Cap> revoking = new LinkedHashSet<>();

    /** The directories below which nobody may write, each with the number of snapshots being taken. */
    private final Map<Inode, Integer> frozen = new HashMap<>();

    /** The number of snapshots being taken of directories whose border a hard link may cross. */
    private int freezesOutsideSubvolumes;

    /** The files whose next writers wait for the journal. */
    private final Set<Long> awaitingJournal = new HashSet<>();

    private long lastId;
    private long count;
    private int epochBarrier;
    private boolean active;

    public CapIssuer(RankContext fs) {
        this.fs = fs;
        purgeQueue = new PurgeQueue(fs, this::settle);
        ranges = new ClientWriteRanges(fs);
    }

    public PurgeQueue purgeQueue() {
        return purgeQueue;
    }

    public QuiesceLocks quiesceLocks() {
        return quiesceLocks;
    }

    /** Begins to issue and revoke, when all clients have reported what they hold. */
    public void activate() {
        active = true;
        lastId = (long) fs.map().epoch() << 40;
        raiseEpochBarrier(fs.cluster().osdMap().epoch());
        purgeQueue.start();
    }

    /** Returns whether the recovery is over. Until then, nothing is issued or revoked. */
    public boolean isActive() {
        return active;
    }

    /**
     * Makes clients get an OSD map before they use new capabilities: one that blocklists a client, or in which a client
     * has cancelled its writes to a full pool. The barrier is never ahead of this daemon's map.
     */
    public void raiseEpochBarrier(int epoch) {
        epochBarrier =
                Math.max(epochBarrier, Math.min(epoch, fs.cluster().osdMap().epoch()));
    }

    public long count() {
        return count;
    }

    public List<Cap> revoking() {
        return List.copyOf(revoking);
    }

    /** Returns a client's capability on an inode, which is new and without bits if it had none. */
    public Cap capOf(MdsSession session, Inode inode) {
        Cap cap = session.capOn(inode.ino);
        return cap != null ? cap : add(session, inode, ++lastId, 0);
    }

    /** Records a capability with the bits that the client says it holds, as far as it may have them. */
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
        caps.stream().map(cap -> cap.inode).distinct().forEach(this::settle);
    }

    /** Removes a capability without any effect on its inode, which leaves this rank. */
    public void forget(Cap cap) {
        cap.session.removeCap(cap);
        revoking.remove(cap);
        count--;
    }

    /** Removes a capability that the client has given back after it had flushed everything. */
    public void release(Cap cap) {
        ranges.clear(cap);
        forget(cap);
        settle(cap.inode);
    }

    /** Returns whether no client holds bits that a hold forbids. */
    public static boolean isClear(Inode inode, Inode.Hold hold) {
        for (Cap cap : inode.caps()) {
            if ((cap.held() & hold.forbids(cap)) != 0) {
                return false;
            }
        }
        return true;
    }

    public void freeze(Freeze freeze) {
        countFreeze(freeze, 1);
    }

    public void thaw(Freeze freeze) {
        countFreeze(freeze, -1);
    }

    private void countFreeze(Freeze freeze, int added) {
        frozen.merge(freeze.directory, added, Integer::sum);
        frozen.remove(freeze.directory, 0);
        freezesOutsideSubvolumes += freeze.isSubvolume ? 0 : added;
    }

    /** Returns whether a further link of a file is in a directory that passes a test, or that is not cached. */
    public boolean mayBeLinkedIn(Inode file, Predicate<Inode> test) {
        return file.links().stream().skip(1).anyMatch(link -> {
            Inode directory = fs.cache().cached(link.directory());
            return directory == null || test.test(directory);
        });
    }

    /** Returns the nearest directory, from an inode upwards, whose snapshot is being taken; or null. */
    public @Nullable Inode frozenAbove(Inode inode) {
        return frozen.isEmpty() ? null : Inode.nearest(inode, frozen::containsKey);
    }

    private boolean isFrozen(Inode inode) {
        return frozenAbove(inode) != null;
    }

    /**
     * Issues the bits for a reply: those that the open files call for, and the offered ones that conflict with no other
     * client.
     */
    public void issueInReply(Cap cap, int offered) {
        int bits = cap.issued() | PIN;
        if (!cap.isRevoking()) {
            // A reply has no epoch barrier. The bits for the OSDs then follow in a message of their own.
            int fenced = cap.session.epochBarrier() < epochBarrier ? FILE_READ | FILE_WRITE | FILE_BUFFER : 0;
            var holders = new CapSummary(cap.inode);
            bits |= (offered | holders.due(cap)) & ~forbidden(cap, holders) & ~unavailable(cap, holders) & ~fenced;
        }
        if ((bits & FILE_WRITE) != 0) {
            ranges.extend(cap, cap.wantedMaxSize());
        }
        cap.issueInReply(bits);
    }

    /** Handles a client's wish to write up to an offset, or the growth of the file that it has reported. */
    void extend(Cap cap, long wantedMaxSize) {
        cap.setWantedMaxSize(wantedMaxSize);
        if (active && (cap.issued() & FILE_WRITE) != 0 && ranges.extend(cap, wantedMaxSize)) {
            tell(cap, cap.issued());
        }
    }

    /**
     * Revokes and grants capabilities until they match the open files and waiting requests of an inode, and wakes its
     * waiters.
     */
    public void settle(Inode inode) {
        if (!active || inode.isCopy()) {
            return;
        }
        var holders = new CapSummary(inode);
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
        holders = new CapSummary(inode); // The grants do not outdate this one, because dues never conflict.
        int granted = 0;
        for (Cap cap : inode.caps()) {
            int ofOthers = granted | holders.heldByOthers(cap);
            int before = cap.issued();
            grantDue(cap, holders);
            int added = cap.issued() & ~before;
            Invariant.check(
                    (added & CapRules.conflicts(ofOthers)) == 0, "a grant conflicts with no other client", inode);
            granted |= added;
        }
        purgeQueue.examine(inode);
        inode.wakeWaiters(fs.reactor());
    }

    /** Makes the purge queue write a file's inline data to the pool, if no client can read or change it any more. */
    private void moveInlineData(Inode file) {
        if (!file.mustWaitForData()
                && fs.subtrees().serves(file)
                && file.caps().stream().allMatch(cap -> (cap.held() & DATA_ACCESS) == 0)) {
            fs.namespace().update(file, null, now -> now.setInline(now.inline().leaving()));
            file.markHasObjects();
        }
    }

    private void revoke(Cap cap, int bits) {
        if (revoking.add(cap)) {
            cap.setRevokedAtNanos(fs.nanoTime());
        }
        cap.inode.markContendedUntil(fs.nanoTime() + CONTENTION_NANOS);
        tell(cap, cap.issued() & ~bits);
        dropIfExpired(cap);
    }

    /**
     * Completes the revocation of bits for reading from a silent client. The client does not use them after its session
     * has timed out, and gets the revocation before the reply to its next renewal. A successor has to
     * {@linkplain #resume repeat} the revocation, so the first one of a session is completed only by a later call, when
     * the journal knows of it. Returns whether the bits have expired.
     */
    public boolean dropIfExpired(Cap cap) {
        long silence = fs.nanoTime() - cap.session.renewedAtNanos();
        boolean expired = (cap.held() & ~cap.issued() & ANY_WRITE) == 0
                && silence > cap.session.timeout(fs.map()).toNanos()
                && !fs.subtrees().isMoving(cap.inode); // A migration has to learn which files the client has open.
        if (expired && cap.session.expire()) {
            cap.confirm(cap.seq(), cap.issued());
        }
        return expired;
    }

    private void grantDue(Cap cap, CapSummary holders) {
        int due = holders.due(cap);
        if (((cap.held() | due) & ANY_FILE_WRITE) == 0 && holders.hasRange(cap)) {
            ranges.clear(cap);
        }
        if ((due & ~cap.issued()) == 0 || cap.isRevoking() || !cap.session.isOpen()) {
            return;
        }
        int added = due & ~cap.issued() & ~forbidden(cap, holders) & ~unavailable(cap, holders);
        if ((added & FILE_WRITE) != 0) {
            if (ranges.mustWait(cap.inode)) {
                settleAfterJournal(cap.inode.ino);
                return;
            }
            ranges.extend(cap, cap.wantedMaxSize());
        }
        if (added != 0) {
            tell(cap, cap.issued() | added);
        }
    }

    private void settleAfterJournal(long ino) {
        if (awaitingJournal.add(ino)) {
            fs.journal()
                    .whenAdvanced(() -> fs.reactor().execute(() -> {
                        awaitingJournal.remove(ino);
                        Inode file = fs.cache().cached(ino);
                        if (file != null) {
                            settle(file);
                        }
                    }));
        }
    }

    /** Tells the holders of an inode its new number of links. They drop a deleted inode from their caches then. */
    public void announceLinks(Inode inode, MdsSession requester) {
        for (Cap cap : inode.caps()) {
            boolean concerned = cap.session == requester ? (cap.issued() & LINK_SHARED) != 0 : inode.isDeleted();
            if (active && concerned && (cap.held() & ~cap.issued() & LINK_SHARED) == 0) {
                tell(cap, cap.issued() | LINK_SHARED);
            }
        }
    }

    /** Sends a client the attributes of an inode that it has changed, and that the reply does not describe. */
    public void refresh(MdsSession session, Inode inode) {
        Cap cap = session.capOn(inode.ino);
        if (active && cap != null && (cap.issued() & FILE_SHARED) != 0) {
            tell(cap, cap.issued());
        }
    }

    /** Corrects what a client caches of an inode that it has changed, if the reply does not describe the change. */
    public void correct(MdsSession session, long ino) {
        Cap cap = session.capOn(ino);
        if (!active || cap == null) {
            return;
        }
        if (cap.inode.attributes().isDirectory() && (cap.issued() & FILE_SHARED) != 0) {
            revoke(cap, FILE_SHARED | FILE_EXCL);
        } else {
            tell(cap, cap.issued());
        }
    }

    /**
     * Brings the capabilities into force that clients have reported, with the limits that this daemon knows. A client
     * whose session has expired before loses all bits, because it may have missed their revocation.
     */
    public void resume(Inode inode) {
        for (Cap cap : inode.caps()) {
            if (cap.session.hasExpired() && cap.issued() != PIN) {
                revoke(cap, ~PIN);
            } else if ((cap.issued() & FILE_WRITE) != 0 && cap.isWritable()) {
                ranges.extend(cap, cap.wantedMaxSize()); // A client asks only once, perhaps during the recovery.
                tell(cap, cap.issued());
            }
        }
        if (!inode.isPurged()) {
            settle(inode);
        }
    }

    /**
     * Revokes all bits on an inode that is about to leave this rank. A client whose bits have expired may still have
     * them, and this rank's successor could not revoke them again. So the client gets one bit back, and has to answer.
     */
    public void revokeForExport(Inode inode) {
        for (Cap cap : inode.caps()) {
            if (cap.session.hasExpired() && cap.held() == PIN) {
                tell(cap, PIN | LINK_SHARED);
            }
        }
        settle(inode);
    }

    /** Makes all clients forget the entries of a directory that a scrub has changed. */
    public void invalidate(Inode directory) {
        directory.caps().stream()
                .filter(cap -> (cap.issued() & FILE_SHARED) != 0)
                .forEach(cap -> revoke(cap, FILE_SHARED | FILE_EXCL));
    }

    /** Returns the bits that a client must not keep. */
    private int forbidden(Cap cap, CapSummary holders) {
        if (fs.subtrees().isMoving(cap.inode)) {
            return ~PIN;
        }
        // A client that may not buffer moves inline data to the pool, so that the record stops growing.
        int bits = cap.inode.historyBytes() > Inode.MAX_HISTORY_BYTES
                        && cap.inode.attributes().inline().isInline()
                ? FILE_BUFFER
                : 0;
        bits |= holders.sharesInlineData ? DATA_ACCESS : 0;
        bits |= CapRules.conflicts(holders.dueToOthers(cap));
        bits |= quiesceLocks.of(cap.inode).isEmpty() ? 0 : ANY_WRITE;
        return bits | holders.forbiddenByRequests(cap);
    }

    /** Returns the bits that a client cannot get yet. */
    private int unavailable(Cap cap, CapSummary holders) {
        Inode inode = cap.inode;
        int bits = cap.isWritable() ? 0 : ANY_WRITE;
        bits |= CapRules.conflicts(holders.heldByOthers(cap));
        if (!frozen.isEmpty()
                && (inode.links().size() > 1
                                && Inode.nearest(inode, Inode::isSubvolume) == null
                                && freezesOutsideSubvolumes > 0
                                && mayBeLinkedIn(inode, this::isFrozen)
                        || isFrozen(inode))) {
            bits |= ANY_WRITE;
        }
        return holders.mustWaitForData ? bits | ANY_FILE : bits;
    }

    private void tell(Cap cap, int bits) {
        Invariant.check(active, "no capability changes before the clients have reported theirs", cap.inode);

        int op = (cap.issued() & ~bits) != 0 ? ClientCaps.REVOKE : ClientCaps.GRANT;
        cap.issue(bits);
        send(cap, op, ClientCaps.Move.NONE);
    }

    void send(Cap cap, int op, ClientCaps.Move move) {
        Inode inode = cap.inode;
        InodeAttributes a = inode.attributes();
        var state = new ClientCaps.State(
                inode.ino, SnapRealms.of(inode), cap.id, cap.seq(), cap.replySeq(), cap.issued(), cap.wanted(), 0);
        var attributes = new ClientCaps.Attributes(
                a.owner(),
                a.linkCount(),
                a.xattrVersion(),
                a.xattrs(),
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
                0, op, state, 0, attributes, inode.maxSizeOf(cap.session.id), epochBarrier, 0, Caller.ROOT, 0, move));
    }
}
