package io.spirula.mds.caps;

import static java.util.Objects.requireNonNull;

import io.spirula.common.env.Reactor;
import io.spirula.common.message.cephfs.ClientLease;
import io.spirula.common.message.cephfs.LeaseStat;
import io.spirula.mds.state.Inode;
import io.spirula.mds.state.MdsSession;
import io.spirula.mds.state.MemoryLimits;
import io.spirula.mds.state.RetryException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.Set;

/**
 * Issues and revokes dentry leases. A client gets one for a single name if it cannot cache the whole directory, because
 * other clients change it.
 */
public final class DentryLeases {
    private static final int DURATION_MS = 30_000;
    private static final int MAX_NAMES = 200_000;

    /** The clients' leases on one dentry, with the requests that wait for their revocation. */
    private static final class LeasedDentry {
        final Map<MdsSession, Integer> seqs = new LinkedHashMap<>(2);
        final List<Runnable> waiters = new ArrayList<>(0);
        long expiresAtNanos;

        void dropClosed() {
            for (Iterator<MdsSession> all = seqs.keySet().iterator(); all.hasNext(); ) {
                MdsSession session = all.next();
                if (session.state() == MdsSession.State.CLOSED) {
                    session.account.addLeases(-1);
                    all.remove();
                }
            }
        }
    }

    private final Reactor reactor;
    private final MemoryLimits limits;

    /** The leased dentries, ordered by the time at which their leases expire. */
    private final SequencedMap<Inode.ParentDentry, LeasedDentry> names = new LinkedHashMap<>();

    private final Set<Inode.ParentDentry> revoking = new LinkedHashSet<>();
    private int lastSeq;

    public DentryLeases(Reactor reactor, MemoryLimits limits) {
        this.reactor = reactor;
        this.limits = limits;
    }

    public LeaseStat issue(MdsSession session, Inode.ParentDentry name) {
        if (names.size() >= MAX_NAMES
                || revoking.contains(name)
                || session.account.leaseCount() >= limits.leasesPerKey()) {
            return LeaseStat.NONE;
        }
        LeasedDentry leased = Objects.requireNonNullElseGet(names.get(name), LeasedDentry::new);
        leased.expiresAtNanos = reactor.clock().nanoTime() + DURATION_MS * 1_000_000L;
        if (leased.seqs.put(session, ++lastSeq) == null) {
            session.account.addLeases(1);
            leased.dropClosed();
        }
        names.putLast(name, leased);
        return new LeaseStat(LeaseStat.VALID, DURATION_MS, lastSeq);
    }

    /**
     * Revokes the other clients' leases on a name that a client will change.
     *
     * @throws RetryException if a client has yet to release its lease
     */
    public void revoke(MdsSession changer, Inode.ParentDentry name, Runnable retry) {
        LeasedDentry leased = names.get(name);
        if (leased == null
                || leased.seqs.keySet().stream().allMatch(s -> s == changer || s.state() == MdsSession.State.CLOSED)) {
            return;
        }
        startRevoking(name, leased);
        leased.waiters.add(retry);
        throw new RetryException();
    }

    /**
     * Revokes all dentry leases in some directories. Returns true if none is left; otherwise {@code retry} runs later.
     */
    public boolean revokeAll(Set<Long> directories, Runnable retry) {
        LeasedDentry last = null;
        for (Map.Entry<Inode.ParentDentry, LeasedDentry> name : names.entrySet()) {
            if (directories.contains(name.getKey().directory())) {
                last = name.getValue();
                startRevoking(name.getKey(), last);
            }
        }
        if (last != null && !last.waiters.contains(retry)) {
            last.waiters.add(retry);
        }
        return last == null;
    }

    /**
     * Revokes all clients' leases on a dentry without waiting for their release. For dentries that clients may have
     * cached wrongly, although the dentry itself is not being changed.
     */
    public void invalidate(Inode.ParentDentry name) {
        LeasedDentry leased = names.get(name);
        if (leased != null) {
            startRevoking(name, leased);
        }
    }

    private void startRevoking(Inode.ParentDentry name, LeasedDentry leased) {
        if (revoking.add(name)) {
            leased.seqs.forEach((session, seq) ->
                    session.send(new ClientLease(ClientLease.REVOKE, name.directory(), seq, 0, name.name())));
        }
    }

    public void handle(MdsSession session, ClientLease message) {
        var name = new Inode.ParentDentry(message.directory(), message.name());
        LeasedDentry leased = names.get(name);
        if (leased != null && message.action() != ClientLease.RENEW && leased.seqs.remove(session, message.seq())) {
            session.account.addLeases(-1);
            endIfUnused(name, leased);
        }
    }

    /** Ends the leases that have expired, and the revoked ones of closed sessions. */
    public void tick() {
        while (!names.isEmpty()
                && names.firstEntry().getValue().expiresAtNanos
                        <= reactor.clock().nanoTime()) {
            end(names.firstEntry().getKey());
        }
        List.copyOf(revoking).forEach(name -> endIfUnused(name, requireNonNull(names.get(name))));
    }

    private void endIfUnused(Inode.ParentDentry name, LeasedDentry leased) {
        if (leased.seqs.keySet().stream().allMatch(session -> session.state() == MdsSession.State.CLOSED)) {
            end(name);
        }
    }

    private void end(Inode.ParentDentry name) {
        revoking.remove(name);
        LeasedDentry leased = requireNonNull(names.remove(name));
        leased.seqs.keySet().forEach(session -> session.account.addLeases(-1));
        leased.waiters.forEach(reactor::execute);
    }
}
