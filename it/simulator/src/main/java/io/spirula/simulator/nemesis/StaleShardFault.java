package io.spirula.simulator.nemesis;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.maps.pool.PgPool;
import io.spirula.common.message.pg.OsdPgScan;
import io.spirula.common.pg.ObjectInfo;
import io.spirula.common.types.ObjectId;
import io.spirula.common.types.PgId;
import io.spirula.common.types.ShardPgId;
import io.spirula.osd.pg.PlacementGroup;
import io.spirula.osd.store.ObjectChange;
import io.spirula.osd.store.Transaction;
import io.spirula.osd.store.memory.MemoryStore;
import io.spirula.simulator.SimNetwork;
import io.spirula.simulator.SimOsd;
import java.time.Duration;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The fault that makes an OSD lose the latest writes to some replicas or shards, although its PG log has these writes.
 * A stale copy is an earlier version as a whole, or absent if it is new. A torn shard has the onode of one version and
 * the data of another. The lost change may also be the one that undid a divergent write.
 */
record StaleShardFault(boolean tears) implements Nemesis.FaultInjector {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(50);
    private static final int MAX_POLLS = 400;

    @Override
    public void inject(FaultContext context, RandomGenerator random) {
        SimOsd osd = context.anyOsd(random);
        if (random.nextInt(4) == 0 && context.allowsOutages()) {
            diverge(context, osd, random);
            return;
        }
        MemoryStore.DiskImage earlier = osd.contents().image();
        Duration age = Duration.ofMillis(random.nextInt(200, 4000));
        context.startBursts();
        context.postponeHealing(age);
        BitRotFault rot =
                new BitRotFault((same, victim, place, choices) -> goBack(context, victim, place, earlier, choices));
        context.damageObjects(age, () -> rot.inject(context, osd, place -> hasChanged(osd, place, earlier), random));
        if (random.nextInt(3) == 0) {
            BitRotFault.moveData(context, random);
        }
    }

    /** Leaves writes on one OSD alone. It then crashes together with the clients, so that nobody repeats them. */
    private void diverge(FaultContext context, SimOsd osd, RandomGenerator random) {
        SimNetwork network = context.cluster().network();
        context.note("osd." + osd.id() + " reaches no other OSD");
        context.osds().stream().filter(other -> other != osd).forEach(other -> network.cut(osd.host(), other.host()));
        context.startBursts();
        Duration cut = Duration.ofMillis(random.nextInt(100, 1000));
        Duration away = FaultContext.randomDuration(random, 30);
        context.postponeHealing(cut.plus(away).plusSeconds(10));
        context.later(cut, () -> context.osds().forEach(other -> network.restore(osd.host(), other.host())));
        context.damageObjects(cut.minusMillis(1), () -> {
            if (!context.timeUntilHealing().isZero() && osd.isUp()) {
                context.note("osd." + osd.id() + " and all clients crash");
                MemoryStore.DiskImage divergent = osd.contents().image();
                context.crashFor(osd, away);
                context.clients().forEach(FaultContext.CrashableClient::crash);
                context.damageObjects(away, () -> {
                    context.clients().forEach(FaultContext.CrashableClient::restart);
                    whenUndone(context, osd, divergent, MAX_POLLS, random);
                });
            }
        });
    }

    private void whenUndone(
            FaultContext context, SimOsd osd, MemoryStore.DiskImage divergent, int polls, RandomGenerator random) {
        Predicate<BitRotFault.ObjectLocation> isUndone = place -> isUndone(osd, place, divergent);
        if (BitRotFault.places(osd).stream().anyMatch(isUndone)) {
            new BitRotFault((same, victim, place, choices) -> goBack(context, victim, place, divergent, choices))
                    .inject(context, osd, isUndone, random);
        } else if (polls > 0) {
            context.damageObjects(POLL_INTERVAL, () -> whenUndone(context, osd, divergent, polls - 1, random));
        }
    }

    private boolean isUndone(SimOsd osd, BitRotFault.ObjectLocation place, MemoryStore.DiskImage earlier) {
        var then =
                ObjectInfo.VersionAndSize.read(earlier.attribute(place.collection(), place.object(), BitRotFault.INFO));
        var now = ObjectInfo.VersionAndSize.read(
                osd.contents().attribute(place.collection(), place.object(), BitRotFault.INFO));
        return then != null
                && now != null
                && then.version().compareTo(now.version()) > 0
                && hasChanged(osd, place, earlier);
    }

    /** Returns whether a copy was written since the image was made. Only shards can be torn. */
    private boolean hasChanged(SimOsd osd, BitRotFault.ObjectLocation place, MemoryStore.DiskImage earlier) {
        Bytes then = earlier.attribute(place.collection(), place.object(), BitRotFault.INFO);
        Bytes now = osd.contents().attribute(place.collection(), place.object(), BitRotFault.INFO);
        ShardPgId pg = Objects.requireNonNull(place.collection().pg());
        return (!tears || pg.shard() != ShardPgId.NO_SHARD) && now != null && !Objects.equals(now, then);
    }

    private @Nullable String goBack(
            FaultContext context,
            SimOsd osd,
            BitRotFault.ObjectLocation place,
            MemoryStore.DiskImage earlier,
            RandomGenerator random) {
        String what = loseWrites(osd, place, earlier, random);
        if (what != null) {
            watchBackfills(context, osd, place);
        }
        return what;
    }

    /** Notes when a stale replica becomes the source of a backfill, and no other complete replica could expose it. */
    private static void watchBackfills(FaultContext context, SimOsd osd, BitRotFault.ObjectLocation place) {
        ObjectId object = place.object();
        Bytes stale = osd.contents().attribute(place.collection(), object, BitRotFault.INFO);
        context.cluster().network().observe((from, message) -> {
            if (from == osd.host() && message instanceof OsdPgScan scan && scan.op() == OsdPgScan.GET_DIGEST) {
                PlacementGroup pg = osd.daemon().pgs().byId().get(scan.pg());
                PgPool pool = osd.daemon().map().pool(object.pool());
                if (pg != null
                        && pool != null
                        && pool.isReplicated()
                        && pg.id().pg().equals(new PgId(object.pool(), pool.pgOf(object.hash())))
                        && pg.members()
                                .backfillTargets()
                                .containsAll(pg.members().others())
                        && context.damagedHeads.contains(object.withSnap(ObjectId.HEAD))
                        && Objects.equals(
                                stale, osd.store().attribute(pg.members().collection(), object, BitRotFault.INFO))) {
                    context.leaveFaultModel(
                            object, "osd." + osd.id() + " backfills alone without the writes to " + object);
                }
            }
            return true;
        });
    }

    private @Nullable String loseWrites(
            SimOsd osd, BitRotFault.ObjectLocation place, MemoryStore.DiskImage earlier, RandomGenerator random) {
        if (!tears && earlier.attribute(place.collection(), place.object(), BitRotFault.INFO) == null) {
            return osd.changeOffline(disk -> remove(disk, place)) ? "loses the write that created it" : null;
        }
        MemoryStore.LostWriteScope torn =
                random.nextBoolean() ? MemoryStore.LostWriteScope.RECORD : MemoryStore.LostWriteScope.DATA;
        MemoryStore.LostWriteScope loss = tears ? torn : MemoryStore.LostWriteScope.ALL;
        boolean done = osd.changeOffline(disk -> disk.loseWrites(place.collection(), place.object(), earlier, loss));
        return done ? "loses its latest writes: " + loss : null;
    }

    private static boolean remove(MemoryStore.CommittedContents disk, BitRotFault.ObjectLocation place) {
        if (disk.attribute(place.collection(), place.object(), BitRotFault.INFO) == null) {
            return false;
        }
        MemoryStore offline = new MemoryStore(disk, Runnable::run);
        offline.submit(new Transaction().add(place.collection(), new ObjectChange.Remove(place.object())), () -> {});
        offline.close();
        return true;
    }
}
