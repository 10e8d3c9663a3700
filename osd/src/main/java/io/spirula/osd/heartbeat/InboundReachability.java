package io.spirula.osd.heartbeat;

import io.spirula.common.message.osd.PortProbe;
import io.spirula.common.types.EntityAddr;
import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Tracks whether others can connect to an OSD's ports. Its own heartbeats cannot show that, because a firewall lets
 * their replies in. So the OSD asks a few heartbeat peers, its witnesses, to {@linkplain PortProber connect to it}: all
 * of them while it waits to boot or while one of them fails, and otherwise one at a time. Times are the monotonic
 * clock's nanoseconds. Ceph has no such check.
 */
public final class InboundReachability {
    private static final long ROUTINE_NANOS = Duration.ofSeconds(20).toNanos();

    private static final class Witness {
        /** The time of the last request, which also identifies it; null before the first one. */
        private @Nullable Long round;

        private boolean isAsked;
        private boolean cannotProbe;
        private boolean hasReached;
        private List<EntityAddr> unreached = List.of();
        private long failingSince;
        private boolean keepsFailing;
        private boolean isUnreachableItself;

        void ask(long nowNanos) {
            if (!isAsked) {
                round = nowNanos;
                isAsked = true;
            }
        }

        boolean fails() {
            return !unreached.isEmpty();
        }
    }

    private final Supplier<HeartbeatSettings> settings;
    private final TreeMap<Integer, Witness> witnesses = new TreeMap<>();
    private @Nullable Long routineNanos;

    public InboundReachability(Supplier<HeartbeatSettings> settings) {
        this.settings = settings;
    }

    /** Forgets who has reached the OSD, because it has been marked down since. Failures stand until the next result. */
    public void forget() {
        for (Witness witness : witnesses.values()) {
            witness.isAsked = false;
            witness.hasReached = false;
        }
    }

    /** Sets the witnesses, and keeps the results of those that remain. */
    public void choose(Collection<Integer> osds) {
        witnesses.keySet().retainAll(osds);
        osds.forEach(osd -> witnesses.computeIfAbsent(osd, _ -> new Witness()));
    }

    /** Decides which witnesses are asked, before heartbeats are sent. */
    public void ask(boolean waitsToBoot, long nowNanos) {
        if (waitsToBoot || isDoubted()) {
            witnesses.values().forEach(witness -> witness.ask(nowNanos));
        } else if (routineNanos == null || nowNanos - routineNanos >= ROUTINE_NANOS) {
            routineNanos = nowNanos;
            witnesses.values().stream()
                    .filter(witness -> !witness.isAsked)
                    .min(Comparator.comparingLong(w -> w.round == null ? Long.MIN_VALUE : w.round - nowNanos))
                    .ifPresent(witness -> witness.ask(nowNanos));
        }
    }

    /** Returns the round of the request that heartbeats to a peer have to carry, or null if there is none. */
    public @Nullable Long openRound(int osd) {
        Witness witness = witnesses.get(osd);
        return witness != null && witness.isAsked ? witness.round : null;
    }

    /**
     * Records a peer's reply to a heartbeat.
     *
     * @param answer null if the heartbeat had no request, or if the peer is of a release that ignores requests
     * @param sentNanos the time at which the heartbeat was sent
     */
    public void answered(int osd, @Nullable PortProbe answer, long sentNanos, long nowNanos) {
        Witness witness = witnesses.get(osd);
        Long round = openRound(osd);
        if (witness == null || round == null || sentNanos - round < 0) {
            return;
        }
        if (answer != null && (answer.round() != round || answer.kind() == PortProbe.Kind.PENDING)) {
            return;
        }
        boolean failedBefore = witness.fails();
        witness.isAsked = false;
        witness.cannotProbe = answer == null;
        witness.unreached = answer == null ? List.of() : answer.addrs();
        witness.hasReached = answer != null && !witness.fails();
        witness.isUnreachableItself = answer != null && answer.kind() == PortProbe.Kind.RESULT_OF_UNREACHABLE_PEER;
        witness.failingSince = failedBefore ? witness.failingSince : round;
        witness.keepsFailing = failedBefore
                && witness.fails()
                && nowNanos - witness.failingSince >= settings.get().grace().toNanos();
    }

    /** Returns whether the last attempt of any witness has failed. */
    public boolean isDoubted() {
        return witnesses.values().stream().anyMatch(Witness::fails);
    }

    /**
     * Returns whether the OSD may boot: a witness has reached it, and the remaining ones are too few to have it marked
     * down again. An OSD without a witness that can probe may boot, too.
     */
    public boolean mayBoot() {
        long unconfirmed = witnesses.values().stream()
                .filter(witness -> !witness.hasReached && !witness.cannotProbe)
                .count();
        return unconfirmed == 0
                || unconfirmed < enough() && witnesses.values().stream().anyMatch(witness -> witness.hasReached);
    }

    /**
     * Returns whether the OSD should have itself marked down, because no witness has reached it for the heartbeat
     * grace. Witnesses that are unreachable themselves do not count. Otherwise a firewall rule that is added on all
     * hosts would take down OSDs that still serve their established connections.
     */
    public boolean mustGoDown() {
        long failing = witnesses.values().stream()
                .filter(witness -> witness.keepsFailing && !witness.isUnreachableItself)
                .count();
        return failing >= enough() && witnesses.values().stream().noneMatch(witness -> witness.hasReached);
    }

    /** Returns the number of witnesses that decide. A single one never does, because it may be the faulty side. */
    private int enough() {
        return Math.max(2, settings.get().minReporters());
    }

    /**
     * Returns the addresses that witnesses cannot connect to, by witness.
     *
     * @param waitsToBoot whether one failed attempt counts; otherwise attempts must have failed for the heartbeat grace
     */
    public SortedMap<Integer, List<EntityAddr>> unreached(boolean waitsToBoot) {
        SortedMap<Integer, List<EntityAddr>> all = new TreeMap<>();
        for (Map.Entry<Integer, Witness> e : witnesses.entrySet()) {
            if (waitsToBoot ? e.getValue().fails() : e.getValue().keepsFailing) {
                all.put(e.getKey(), e.getValue().unreached);
            }
        }
        return all;
    }
}
