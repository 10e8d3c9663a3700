package io.spirula.mds.caps;

import static io.spirula.common.message.cephfs.CapBits.*;

import io.spirula.common.env.Clock;
import io.spirula.common.message.cephfs.CallerCredentials;
import io.spirula.common.message.cephfs.ClientCapRelease;
import io.spirula.common.message.cephfs.ClientCaps;
import io.spirula.common.message.cephfs.ClientRequest;
import io.spirula.common.message.cephfs.FileTimes;
import io.spirula.common.message.cephfs.InlineData;
import io.spirula.common.message.cephfs.ModeAndOwner;
import io.spirula.mds.state.Cap;
import io.spirula.mds.state.Inode;
import io.spirula.mds.state.InodeAttributes;
import io.spirula.mds.state.MdsSession;
import io.spirula.mds.state.NamespaceMutator;
import io.spirula.mds.state.RankClusterAccess;
import io.spirula.mds.store.Journal;
import java.time.Instant;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Handles the clients' messages about capabilities: flushes of attributes, changes of the wanted bits, and releases.
 *
 * @param written is called for each flush of writes to a file
 */
public record CapMessageHandler(
        NamespaceMutator namespace,
        Journal journal,
        RankClusterAccess cluster,
        Clock clock,
        CapIssuer caps,
        BiConsumer<MdsSession, Inode> written) {
    private static final int MAX_INLINE_BYTES = 65536;

    /**
     * Returns whether a flush has inline data that the inode cannot take. Only a client that ignores the protocol's
     * limit (CEPH_INLINE_MAX_SIZE) or the revocation of Fb sends that.
     */
    public boolean hasExcessInlineData(MdsSession session, ClientCaps message) {
        Cap cap = session.capOn(message.cap().ino());
        if (cap == null
                || message.op() == ClientCaps.FLUSHSNAP
                || (message.cap().dirty() & ANY_FILE_WRITE) == 0) {
            return false;
        }
        InlineData inline = message.inode().inline();
        return inline.isInline()
                && Long.compareUnsigned(
                                inline.version(),
                                cap.inode.attributes().inline().version())
                        > 0
                && (inline.data().size() > MAX_INLINE_BYTES
                        || cap.inode.historyBytes() > Inode.MAX_HISTORY_BYTES * 5 / 4);
    }

    /**
     * Handles a client's cap update or flush. The caller has checked {@link #hasExcessInlineData}.
     *
     * @param permitted the dirty cap bits that the client may flush
     */
    public void handle(MdsSession session, ClientCaps message, int permitted) {
        ClientCaps.CapState reported = message.cap();
        if (message.op() == ClientCaps.FLUSHSNAP) {
            // Everything that a snapshot shows was flushed before it was taken.
            session.send(acknowledgement(ClientCaps.FLUSHSNAP_ACK, message));
            return;
        }
        caps.raiseEpochBarrier(message.epochBarrier());
        Cap cap = session.capOn(reported.ino());
        if (reported.dirty() != 0) {
            flush(session, cap, message, permitted);
        }
        if (cap != null && cap.id == reported.id()) {
            confirm(cap, reported.seq(), reported.issueSeq(), reported.caps(), reported.wanted());
            // After its last write, libcephfs repeats the limit that it has, which is no wish for a higher one.
            caps.extend(cap, (reported.wanted() & ANY_FILE_WRITE) == 0 ? 0 : message.maxSize());
            caps.reevaluate(cap.inode);
        }
    }

    /**
     * Handles the cap releases that a request carries. Re-evaluates each inode only once, because that takes time for
     * each client with caps on it.
     */
    public void handle(MdsSession session, List<ClientRequest.CapRelease> releases) {
        Set<Inode> changed = new LinkedHashSet<>();
        for (ClientRequest.CapRelease release : releases) {
            Cap cap = session.capOn(release.ino());
            if (cap != null && cap.id == release.capId()) {
                confirm(cap, release.seq(), release.issueSeq(), release.caps(), release.wanted());
                changed.add(cap.inode);
            }
        }
        changed.forEach(caps::reevaluate);
    }

    public void handle(MdsSession session, ClientCapRelease message) {
        caps.raiseEpochBarrier(message.epochBarrier());
        Set<Cap> outdated = new HashSet<>();
        for (ClientCapRelease.Item item : message.items()) {
            Cap cap = session.capOn(item.ino());
            if (cap == null || cap.id != item.capId()) {
                continue;
            }
            // The kernel answers a message on an inode that it has dropped with the number of that message.
            if (item.issueSeq() - cap.replySeq() >= 0) {
                caps.release(cap);
            } else if (outdated.add(cap)) { // A reply is on its way that gives the client the inode again.
                cap.confirm(cap.replySeq() - 1, 0);
                caps.reevaluate(cap.inode);
            }
        }
    }

    private static void confirm(Cap cap, int seq, int replySeq, int bits, int wanted) {
        cap.confirm(seq, bits | PIN);
        // A client that has not seen the last reply does not count the file that it opened.
        cap.setWanted(replySeq == cap.replySeq() ? wanted : cap.wanted() | wanted);
    }

    private void flush(MdsSession session, @Nullable Cap cap, ClientCaps message, int permitted) {
        session.trimCompletedFlushes(message.oldestFlushTid());
        if (cap != null) {
            cap.setLastFlushTid(message.tid());
        }
        if (cap != null && permitted != 0 && !session.hasCompletedFlush(message.tid())) {
            boolean mayChown = (permitted & AUTH_EXCL) != 0;

            Runnable change = () -> namespace.update(cap.inode, session, now -> take(cap.inode, message, mayChown));
            caps.quiesceLocks().watch(cap.inode, change);

            session.completeFlush(message.tid());
            if ((message.cap().dirty() & FILE_WRITE) != 0) {
                written.accept(session, cap.inode);
            }
        }
        // The client ignores the owner and the mode in all messages that precede the acknowledgement of their flush.
        session.acknowledge(
                acknowledgement(ClientCaps.FLUSH_ACK, message), (message.cap().dirty() & AUTH_EXCL) != 0);
        if ((message.flags() & ClientCaps.FLAG_SYNC) != 0) {
            journal.hurry(journal.newestBatch());
        }
    }

    private void take(Inode inode, ClientCaps message, boolean mayChown) {
        InodeAttributes now = inode.attributes();
        ClientCaps.CapInodeAttributes reported = message.inode();
        int dirty = message.cap().dirty();
        FileTimes old = now.times();
        FileTimes times = reported.times();
        Instant mtime = old.mtime();
        Instant atime = old.atime();
        int warpSeq = old.warpSeq();
        if ((dirty & FILE_EXCL) != 0 && times.warpSeq() - warpSeq > 0) {
            mtime = times.mtime();
            atime = times.atime();
            warpSeq = times.warpSeq();
        } else if ((dirty & ANY_FILE_WRITE) != 0 && times.warpSeq() == warpSeq) {
            // A write after the last known change also replaces a time that was set into the future.
            mtime = times.mtime().isAfter(old.ctime()) ? times.mtime() : later(mtime, times.mtime());
            atime = later(atime, times.atime());
        }
        now.setTimes(new FileTimes(
                later(old.ctime(), InodeAttributes.plausibleTime(clock, times.ctime())),
                mtime,
                atime,
                mayChown ? times.btime() : old.btime(),
                warpSeq));
        now.raiseChangeAttr(reported.changeAttr());
        if (mayChown) {
            now.setOwner(new ModeAndOwner(
                    now.owner().type() | reported.owner().mode() & 0xfff,
                    reported.owner().uid(),
                    reported.owner().gid()));
        }
        // The kernel's client leaves the number of the truncation at 0. Source: encode_cap_msg in fs/ceph/caps.c.
        boolean isCurrent = reported.size().truncateSeq() == 0
                || reported.size().truncateSeq() == now.size().truncateSeq();
        if (now.isFile() && (dirty & ANY_FILE_WRITE) != 0 && isCurrent) {
            long size = Math.min(reported.size().bytes(), cluster.mdsMap().maxFileSize());
            now.setSize(now.size().withBytes(Math.max(now.size().bytes(), size)));
            InlineData inline = reported.inline();
            if (Long.compareUnsigned(inline.version(), now.inline().version()) > 0) {
                now.setInline(inline.isInline() ? inline : InlineData.NONE);
            }
        }
    }

    private static Instant later(Instant a, Instant b) {
        return a.isAfter(b) ? a : b;
    }

    private static ClientCaps acknowledgement(int op, ClientCaps flush) {
        return new ClientCaps(
                flush.tid(),
                op,
                flush.cap(),
                flush.follows(),
                ClientCaps.CapInodeAttributes.NONE,
                0,
                0,
                0,
                CallerCredentials.ROOT,
                0);
    }
}
