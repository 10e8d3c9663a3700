package io.spirula.mds.caps;

import io.spirula.common.env.Clock;
import io.spirula.common.message.cephfs.ClientSession;
import io.spirula.mds.state.ExportedSubtree;
import io.spirula.mds.state.Inode;
import io.spirula.mds.state.MdsSession;
import io.spirula.mds.state.SubtreeMap;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Finds out whether clients have processed the snap traces that this rank has sent. A migration waits for that, because
 * clients take a realm's parent even from an outdated trace, and the importing rank may move the realm. Ceph:
 * Server::flush_client_sessions.
 *
 * <p>Rank 0 evicts a client that does not answer within {@code mds_cap_revoke_eviction_timeout}, and the other ranks
 * after the client's session timeout.
 */
public final class SnapTraceBarrier {
    private static final int SUBTREE_BYTES = 64;

    /** A client that has got a trace with more than the root's realm. */
    private static final class Recipient {
        /** The ids of the imported subtrees whose inodes the traces were about. */
        final Set<Long> subtrees = new HashSet<>();

        /** Whether a trace was about an inode in no imported subtree. */
        boolean hasOtherTraces;

        long lastFlush;
        long lastAnswer;
        long flushingSinceNanos;

        boolean isFlushing() {
            return lastAnswer < lastFlush;
        }
    }

    private final SubtreeMap subtrees;
    private final Clock clock;
    private final Map<MdsSession, Recipient> recipients = new LinkedHashMap<>();

    SnapTraceBarrier(SubtreeMap subtrees, Clock clock) {
        this.subtrees = subtrees;
        this.clock = clock;
    }

    /** Records that a client gets the snap trace of an inode that is not in the root's realm. */
    void record(MdsSession session, Inode inode) {
        Recipient recipient = recipients.computeIfAbsent(session, _ -> new Recipient());
        ExportedSubtree subtree = subtrees.self == 0 ? null : subtrees.of(inode);
        if (subtree == null) {
            recipient.hasOtherTraces = true;
        } else if (recipient.subtrees.add(subtree.id)) {
            session.account.charge(SUBTREE_BYTES);
        }
    }

    /**
     * Returns whether a trace from this rank could undo what a client learns from a subtree's next rank. The realms of
     * rank 0 may have moved since their traces, so all clients count that may read in the subtree.
     */
    public boolean concerns(MdsSession session, ExportedSubtree subtree) {
        Recipient recipient = recipients.get(session);
        return recipient != null
                && (recipient.subtrees.contains(subtree.id)
                        || recipient.hasOtherTraces && session.access().reaches(subtree, false));
    }

    /** Sends FLUSHMSG to the clients that some frozen subtrees {@linkplain #concerns concern}, and returns them. */
    public List<MdsSession> flush(List<ExportedSubtree> frozen) {
        List<MdsSession> concerned = new ArrayList<>();
        recipients.forEach((session, recipient) -> {
            if (frozen.stream().anyMatch(subtree -> concerns(session, subtree))) {
                concerned.add(session);
                recipient.flushingSinceNanos = recipient.isFlushing() ? recipient.flushingSinceNanos : clock.nanoTime();
                recipient.lastFlush++;
                if (session.isOpen()) {
                    session.send(ClientSession.of(ClientSession.FLUSHMSG, recipient.lastFlush));
                }
            }
        });
        return concerned;
    }

    /** Handles a FLUSHMSG_ACK. Returns whether the client has thereby ended its flush. */
    public boolean confirm(MdsSession session, long seq) {
        Recipient recipient = recipients.get(session);
        if (recipient == null || seq <= recipient.lastAnswer || seq > recipient.lastFlush) {
            return false;
        }
        recipient.lastAnswer = seq;
        recipient.flushingSinceNanos = clock.nanoTime();
        return !recipient.isFlushing();
    }

    /** Returns whether a client that still has its session has yet to answer the last FLUSHMSG. */
    public boolean isFlushing(MdsSession session) {
        Recipient recipient = recipients.get(session);
        return recipient != null && recipient.isFlushing() && session.state() != MdsSession.State.CLOSED;
    }

    /** Returns the clients with an unanswered FLUSHMSG, each with the time since which it owes an answer. */
    public Map<MdsSession, Long> flushingSinceNanos() {
        Map<MdsSession, Long> since = new LinkedHashMap<>();
        recipients.forEach((session, recipient) -> {
            if (isFlushing(session)) {
                since.put(session, recipient.flushingSinceNanos);
            }
        });
        return since;
    }

    /** Gives all clients more time for their answers. */
    public void excuse(long nanos) {
        recipients.values().forEach(recipient -> recipient.flushingSinceNanos += nanos);
    }

    /** Forgets subtrees that have left this rank. */
    public void forget(List<ExportedSubtree> returned) {
        recipients.forEach((session, recipient) -> {
            for (ExportedSubtree subtree : returned) {
                if (recipient.subtrees.remove(subtree.id)) {
                    session.account.charge(-SUBTREE_BYTES);
                }
            }
        });
    }

    /** Forgets the sessions that have ended. */
    void tick() {
        recipients.entrySet().removeIf(entry -> {
            boolean hasEnded = entry.getKey().state() == MdsSession.State.CLOSED;
            if (hasEnded) {
                entry.getKey()
                        .account
                        .charge(-(long) SUBTREE_BYTES
                                * entry.getValue().subtrees.size());
            }
            return hasEnded;
        });
    }
}
