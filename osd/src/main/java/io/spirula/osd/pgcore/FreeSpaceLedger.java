package io.spirula.osd.pgcore;

import io.spirula.common.message.osd.OsdSpace;
import io.spirula.common.pg.PgShard;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.function.IntPredicate;
import java.util.function.Supplier;

/**
 * Tracks the free space of this OSD and its peers, so that a primary admits only writes that fit on all replicas. This
 * is needed because a replica cannot refuse a write, and an OSD stops if its store runs out of space.
 *
 * <p>Each OSD announces its free space. Half of that space is divided among the primaries that write to the OSD, as
 * their limit for writes in flight. The other half is a margin, because the announcement may be outdated. The limits
 * matter only on a nearly full disk. Metadata is limited in the same way if the store's database has its own device.
 */
public final class FreeSpaceLedger {
    /**
     * The number of bytes that all primaries together may take from a full store's reserved space, for their last
     * writes and for deletions.
     */
    private static final long OVERDRAFT_BYTES = 8 << 20;

    /** The maximum number of bytes in flight to stores that are full except for the space reserved for deletions. */
    private static final long RESERVE_WINDOW_BYTES = 1 << 20;

    /**
     * Whether the OSDs have the space for a write: now, after writes in flight have ended, or not at all. Ordered from
     * best to worst.
     */
    public enum SpaceAvailability {
        NOW,
        /** The write has to wait for writes in flight. */
        LATER,
        NONE;

        SpaceAvailability orWorse(SpaceAvailability other) {
            return other.compareTo(this) > 0 ? other : this;
        }
    }

    /** The fill levels up to which different kinds of writes may use a store. */
    public enum FillLimit {
        /** Up to the failsafe full ratio; for ordinary writes. */
        FAILSAFE,
        /** Up to half of the space beyond the failsafe ratio; for recovery, and for writes that accompany deletions. */
        HALF_OF_THE_REST,
        /** All space except the store's reserve. */
        RESERVE;

        long freeBytes(OsdSpace space) {
            return space.availableBytes()
                    - switch (this) {
                        case FAILSAFE -> space.failsafeBytes();
                        case HALF_OF_THE_REST -> space.failsafeBytes() / 2;
                        case RESERVE -> 0;
                    };
        }
    }

    private final Supplier<OsdSpace> own;
    private final IntPredicate isUp;
    private final Executor reactor;
    private final Map<Integer, OsdSpace> peers = new HashMap<>();
    private final List<Runnable> waiters = new ArrayList<>();
    private SpaceRequirement inFlight = SpaceRequirement.NONE;
    /**
     * The space needed by writes that wait. Later writes count it as in flight, so that they cannot starve the waiting
     * ones.
     */
    private SpaceRequirement waiting = SpaceRequirement.NONE;

    private SpaceRequirement claimed = SpaceRequirement.NONE;
    private long overdrawnBytes;
    private boolean isWaking;

    /**
     * Creates an OSD's ledger of free space.
     *
     * @param own returns the current free space of this OSD
     */
    public FreeSpaceLedger(Supplier<OsdSpace> own, IntPredicate isUp, Executor reactor) {
        this.own = own;
        this.isUp = isUp;
        this.reactor = reactor;
    }

    /** Records the free space that a peer has announced. An announcement precedes all other messages of a session. */
    public void announced(int osd, OsdSpace space) {
        peers.put(osd, space);
    }

    /** Returns whether this OSD has the space for received data, in addition to all {@linkplain #claimHere claims}. */
    public boolean fitsHere(SpaceRequirement need, FillLimit limit) {
        OsdSpace space = own.get();
        SpaceRequirement all = need.plus(claimed);
        return all.bytesIn(space) <= Math.max(0, limit.freeBytes(space))
                && all.metadataBytes() <= space.databaseBytes();
    }

    /**
     * Reserves local space for received data that is about to be submitted to the store. Returns the callback that
     * releases the claim.
     */
    public Runnable claimHere(SpaceRequirement need) {
        claimed = claimed.plus(need);
        return () -> claimed = claimed.minus(need);
    }

    public boolean hasClaims() {
        return !claimed.equals(SpaceRequirement.NONE);
    }

    /** Returns whether this OSD and the PG's other OSDs each have the space for a write: now, later or not at all. */
    public SpaceAvailability admit(List<PgShard> others, SpaceRequirement need, FillLimit limit) {
        SpaceAvailability worst = admit(own.get(), need, limit);
        for (PgShard other : others) {
            OsdSpace space = peers.get(other.osd());
            if (space != null && isUp.test(other.osd())) {
                worst = worst.orWorse(admit(space, need, limit));
            }
        }
        return worst;
    }

    private SpaceAvailability admit(OsdSpace space, SpaceRequirement need, FillLimit limit) {
        return admitToStore(space, need.bytesIn(space), limit).orWorse(admitToDatabase(space, need.metadataBytes()));
    }

    /**
     * Returns whether a write's metadata fits on the database device. The full ratios are not checked here, because a
     * store reports the fullness of its fuller device.
     */
    private SpaceAvailability admitToDatabase(OsdSpace space, long bytes) {
        long share = space.databaseBytes() / Math.max(1, space.senders());
        long pending = inFlight.metadataBytes() + waiting.metadataBytes();
        if (bytes > share) {
            return SpaceAvailability.NONE;
        }
        return pending == 0 || pending + bytes <= share / 2 ? SpaceAvailability.NOW : SpaceAvailability.LATER;
    }

    private SpaceAvailability admitToStore(OsdSpace space, long bytes, FillLimit limit) {
        long free = limit.freeBytes(space);
        long senders = Math.max(1, space.senders());
        long pending = inFlight.bytesIn(space) + waiting.bytesIn(space);
        if (pending + bytes <= free / (2 * senders)) {
            return SpaceAvailability.NOW;
        }
        // A single write may exceed the share, if the store would survive one such write from each sender. It may also
        // cross the failsafe ratio, or else a small disk would refuse writes without ever becoming full.
        boolean fits =
                bytes <= free || limit == FillLimit.FAILSAFE && !space.isFull() && bytes <= space.availableBytes();
        long overdraft = Math.min(OVERDRAFT_BYTES, 2 * space.failsafeBytes());
        if (!fits || bytes * senders > space.availableBytes() + overdraft) {
            return SpaceAvailability.NONE;
        }
        return pending == 0 ? SpaceAvailability.NOW : SpaceAvailability.LATER;
    }

    /**
     * Decides whether a write that is part of a deletion may proceed on full stores, using the space that they reserve
     * for deletions.
     *
     * @param growthBytes the net growth in used space that the write causes
     */
    public SpaceAvailability admitToReserve(long bytes, long growthBytes) {
        long share = OVERDRAFT_BYTES / Math.max(1, own.get().senders());
        if (bytes > RESERVE_WINDOW_BYTES || growthBytes > 0 && overdrawnBytes + growthBytes > share) {
            return SpaceAvailability.NONE;
        }
        return inFlight.bytes() + waiting.bytes() + bytes <= RESERVE_WINDOW_BYTES
                ? SpaceAvailability.NOW
                : SpaceAvailability.LATER;
    }

    /**
     * Records that a write takes {@code growthBytes} of the space that full stores reserve for deletions. A negative
     * number gives space back.
     */
    public void overdraw(long growthBytes) {
        overdrawnBytes = Math.max(0, overdrawnBytes + growthBytes);
    }

    /** Resets the count of bytes taken from the stores' reserves, if no OSD is beyond its failsafe ratio. */
    public void renew() {
        if (overdrawnBytes > 0
                && FillLimit.FAILSAFE.freeBytes(own.get()) > 0
                && peers.entrySet().stream()
                        .allMatch(peer ->
                                !isUp.test(peer.getKey()) || FillLimit.FAILSAFE.freeBytes(peer.getValue()) > 0)) {
            overdrawnBytes = 0;
        }
    }

    /** Runs {@code again} after a write in flight has ended. Must follow the answer {@link SpaceAvailability#LATER}. */
    public void await(SpaceRequirement need, Runnable again) {
        waiting = waiting.plus(need);
        waiters.add(again);
    }

    public void begin(SpaceRequirement need) {
        inFlight = inFlight.plus(need);
    }

    /**
     * Releases the space held for writes that all replicas have committed or whose interval has ended, and wakes the
     * waiting writes.
     */
    public void end(SpaceRequirement need) {
        inFlight = inFlight.minus(need);
        if (!waiters.isEmpty() && !isWaking) {
            isWaking = true;
            reactor.execute(this::wake);
        }
    }

    private void wake() {
        List<Runnable> woken = List.copyOf(waiters);
        waiters.clear();
        waiting = SpaceRequirement.NONE;
        isWaking = false;
        woken.forEach(Runnable::run);
    }
}
