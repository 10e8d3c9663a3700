package io.spirula.simulator.nemesis;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.maps.OsdMap;
import io.spirula.common.maps.pool.PgPool;
import io.spirula.common.pg.PgShard;
import io.spirula.common.types.ObjectId;
import io.spirula.common.types.PgId;
import io.spirula.common.types.ShardPgId;
import io.spirula.osd.peering.PgOsdMapView;
import io.spirula.osd.store.CollectionId;
import io.spirula.osd.store.memory.MemoryStore;
import io.spirula.simulator.SimOsd;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The fault that corrupts one or more objects on one OSD's disk: at rest, while another OSD is briefly down, or during
 * a backfill, a recovery, a split or a merge. A client's read or write, or the recovery, must detect the damage, or
 * else a deep scrub. If that cannot prove a repair right, the simulated administrator requests one.
 */
record BitRotFault(CorruptionKind damage) implements Nemesis.FaultInjector {
    private static final Duration BETWEEN_REPAIRS = Duration.ofSeconds(20);

    private static final int MOST_PLACES = 4;

    /** The PG states during which the damage may be injected. */
    private static final List<String> MOVING = List.of("Activating", "Recovering", "Backfilling");

    private static final Duration POLL_INTERVAL = Duration.ofMillis(4);
    private static final int MAX_POLLS = 1_500;
    private static final Duration UNTIL_WRITTEN = Duration.ofMillis(300);

    /** The attribute with an object's version. Ceph: OI_ATTR. */
    static final Bytes INFO = Bytes.of("_");

    /** The location of an object in an OSD's store. */
    record ObjectLocation(CollectionId collection, ObjectId object) {
        boolean isIn(CollectionId other) {
            return other.pg() != null
                    && collection.pg() != null
                    && other.pg().pg().equals(collection.pg().pg());
        }
    }

    /**
     * A way to corrupt an object on an OSD. Returns a description of the damage for the log, or null if this object
     * cannot be damaged in this way.
     */
    interface CorruptionKind {
        @Nullable
        String inject(FaultContext context, SimOsd osd, ObjectLocation place, RandomGenerator random);
    }

    /**
     * Returns a fault that corrupts one of the given parts of an object, chosen at random.
     *
     * @param parts the parts of objects that it damages, each as likely as the others
     */
    static BitRotFault of(MemoryStore.DamagedObjectPart... parts) {
        return new BitRotFault((context, osd, place, random) -> {
            MemoryStore.DamagedObjectPart part = parts.length == 1 ? parts[0] : parts[random.nextInt(parts.length)];
            return osd.damage(place.collection, place.object, part) ? "rots: " + part : null;
        });
    }

    /**
     * Overwrites an OSD's erasure-coded shard of an object with a different shard from another OSD. Returns a
     * description of the damage, or null if nothing was changed.
     */
    static @Nullable String misplace(FaultContext context, SimOsd osd, ObjectLocation place, RandomGenerator random) {
        List<SimOsd> others = new ArrayList<>(context.osds());
        others.removeIf(other -> other == osd || shardOf(other, place) == null);
        if (others.isEmpty()) {
            return null;
        }
        SimOsd source = others.get(random.nextInt(others.size()));
        CollectionId from = Objects.requireNonNull(shardOf(source, place));
        boolean done =
                osd.changeOffline(disk -> disk.misplace(place.collection, place.object, source.store(), from, INFO));
        return done ? "is replaced by " + from + " of osd." + source.id() : null;
    }

    /** Returns an OSD's collection with a shard of the object, or null if there is none. */
    private static @Nullable CollectionId shardOf(SimOsd osd, ObjectLocation place) {
        return osd.store().collections().stream()
                .filter(other -> place.isIn(other) && !other.equals(place.collection))
                .findFirst()
                .orElse(null);
    }

    @Override
    public void inject(FaultContext context, RandomGenerator random) {
        SimOsd osd = context.anyOsd(random);
        Runnable rot = () -> inject(context, osd, place -> true, random);
        if (random.nextBoolean()) {
            rot.run();
            return;
        }
        String state = MOVING.get(random.nextInt(MOVING.size()));
        context.damageObjects(POLL_INTERVAL, () -> whenInState(context, state, MAX_POLLS, rot));
        moveData(context, random);
    }

    /** Crashes all OSDs but one, and then damages the writes that only this one has got. They are not acknowledged. */
    static void onLastOsd(FaultContext context, RandomGenerator random) {
        SimOsd last = context.anyOsd(random);
        Duration away = FaultContext.randomDuration(random, 10).plus(UNTIL_WRITTEN);
        context.osds().stream().filter(osd -> osd != last).forEach(osd -> fallBehind(context, osd, away));
        context.damageObjects(UNTIL_WRITTEN, () -> {
            for (ObjectLocation place : places(last)) {
                if (context.allowsObjectDamage()
                        && mayDamage(context, place)
                        && othersWithVersion(context, last, place).isEmpty()) {
                    of(MemoryStore.DamagedObjectPart.BLOCK).rot(context, last, place, random);
                }
            }
        });
    }

    /** Starts a backfill, a recovery, a split or a merge. */
    static void moveData(FaultContext context, RandomGenerator random) {
        switch (random.nextInt(4)) {
            case 0 -> DataMovementFaults.outOsd(context, random);
            case 1 -> DataMovementFaults.upmap(context, random);
            case 2 -> DataMovementFaults.resizePool(context, random);
            default -> fallBehind(context, context.anyOsd(random), FaultContext.randomDuration(random, 10));
        }
    }

    /** Runs a task as soon as a PG is in a state, or when the polls are used up, or all faults are healed. */
    private static void whenInState(FaultContext context, String state, int polls, Runnable task) {
        boolean isReached = context.osds().stream()
                .flatMap(osd -> osd.pgs().stream())
                .anyMatch(pg -> pg.state().cephName().contains(state));
        if (isReached || polls == 0) {
            task.run();
        } else {
            context.damageObjects(POLL_INTERVAL, () -> whenInState(context, state, polls - 1, task));
        }
    }

    /** Damages a few random objects on an OSD, among those that match {@code suitable} and can be restored. */
    void inject(FaultContext context, SimOsd osd, Predicate<ObjectLocation> suitable, RandomGenerator random) {
        List<ObjectLocation> places = places(osd);
        places.removeIf(suitable.negate());
        int times = random.nextInt(1, MOST_PLACES + 1);
        boolean another = random.nextBoolean();
        Duration away = FaultContext.randomDuration(random, 10);
        while (times > 0 && !places.isEmpty()) {
            ObjectLocation place = places.remove(random.nextInt(places.size()));
            if (canBeRestored(context, osd, place)) {
                rot(context, osd, place, random);
                times--;
            }
        }
        if (another && context.hasDamagedReplicas()) {
            fallBehind(context, context.anyOsd(random), away);
        }
    }

    /**
     * Returns whether no copy of an object is damaged, and the other OSDs have made enough of this version durable to
     * restore it. A write in flight may exist nowhere else yet.
     */
    private static boolean canBeRestored(FaultContext context, SimOsd osd, ObjectLocation place) {
        long pool = Objects.requireNonNull(place.collection.pg()).pg().pool();
        return mayDamage(context, place)
                && PgOsdMapView.of(context.cluster().osdMap(), new PgId(pool, 0))
                        .redundancy()
                        .isRecoverable(othersWithVersion(context, osd, place));
    }

    private static boolean mayDamage(FaultContext context, ObjectLocation place) {
        long pool = Objects.requireNonNull(place.collection.pg()).pg().pool();
        return context.cluster().osdMap().pool(pool) != null
                && !context.damagedHeads.contains(place.object.withSnap(ObjectId.HEAD));
    }

    /** Returns the other OSDs on which the version that an OSD has of an object is durable. */
    private static List<PgShard> othersWithVersion(FaultContext context, SimOsd osd, ObjectLocation place) {
        Bytes version = osd.store().attribute(place.collection, place.object, INFO);
        List<PgShard> having = new ArrayList<>();
        for (SimOsd other : context.osds()) {
            for (CollectionId there : other.contents().collections()) {
                if (other != osd
                        && there.pg() != null
                        && version != null
                        && Objects.equals(version, other.contents().attribute(there, place.object, INFO))) {
                    having.add(new PgShard(other.id(), there.pg().shard()));
                }
            }
        }
        return having;
    }

    /**
     * Crashes an OSD for a while, so that it misses writes. This tests that its recovery does not copy data from the
     * corrupted replica.
     */
    private static void fallBehind(FaultContext context, SimOsd osd, Duration away) {
        if (!context.allowsOutages()) {
            return;
        }
        context.note("osd." + osd.id() + " crashes");
        context.crashFor(osd, away);
        context.startBursts();
        context.later(away.dividedBy(2), context::startBursts);
    }

    private void rot(FaultContext context, SimOsd osd, ObjectLocation place, RandomGenerator random) {
        String what = damage.inject(context, osd, place, random);
        if (what == null) {
            return;
        }
        context.note("osd." + osd.id() + "'s copy of " + place.object + " " + what);
        ObjectId head = place.object.withSnap(ObjectId.HEAD);
        context.damagedHeads.add(head);
        boolean isAbsent = osd.contents().attribute(place.collection, place.object, INFO) == null;
        // Only in a clean cluster is the acting set final, and are its members' objects in the PG that the map names.
        BooleanSupplier isBack = () -> context.cluster().isClean() && !someMemberLacks(context, place.object);
        BooleanSupplier isCured = () -> !isAnyDamaged(osd, head) && (!isAbsent || isBack.getAsBoolean());
        boolean[] asked = new boolean[1];
        context.damageObjects(FaultContext.randomDuration(random, 30), () -> asked[0] = true);
        context.expectRepair(
                () -> isCured.getAsBoolean() || context.cluster().excused().contains(head.name()));
        repair(context, head, "pg deep-scrub", () -> asked[0] && !isCured.getAsBoolean());
    }

    /** Sends a command, and then repairs, for the PG that has an object by then, from time to time while one is due. */
    private static void repair(FaultContext context, ObjectId head, String command, BooleanSupplier isDue) {
        context.later(BETWEEN_REPAIRS, () -> {
            PgPool pool = context.cluster().osdMap().pool(head.pool());
            if (pool != null && context.damagedHeads.contains(head)) {
                boolean sends = isDue.getAsBoolean();
                if (sends) {
                    context.command(command, "pgid", new PgId(head.pool(), pool.pgOf(head.hash())));
                }
                repair(context, head, sends ? "pg repair" : command, isDue);
            }
        });
    }

    /** Returns whether some acting members of a PG have a replica or shard of an object, and others have none. */
    private static boolean someMemberLacks(FaultContext context, ObjectId object) {
        OsdMap map = context.cluster().osdMap();
        PgPool pool = map.pool(object.pool());
        if (pool == null) {
            return false;
        }
        PgId pg = new PgId(object.pool(), pool.pgOf(object.hash()));
        PgOsdMapView view = PgOsdMapView.of(map, pg);
        return view.shards(view.acting()).stream()
                        .map(member -> context.osds()
                                        .get(member.osd())
                                        .contents()
                                        .attribute(CollectionId.of(new ShardPgId(pg, member.shard())), object, INFO)
                                == null)
                        .distinct()
                        .count()
                > 1;
    }

    /** Returns whether an object is damaged in any PG of an OSD. Splits and merges move it between them. */
    private static boolean isAnyDamaged(SimOsd osd, ObjectId head) {
        return osd.store().collections().stream()
                .anyMatch(collection -> collection.pg() != null && isAnyDamaged(osd, collection, head));
    }

    /** Returns whether a head or one of its clones is damaged. Clones and rollbacks pass the damage between them. */
    private static boolean isAnyDamaged(SimOsd osd, CollectionId collection, ObjectId head) {
        return osd.isDamaged(collection, head)
                || osd.store().list(collection, head.withSnap(0), head, Integer.MAX_VALUE).stream()
                        .anyMatch(clone -> osd.isDamaged(collection, clone));
    }

    static List<ObjectLocation> places(SimOsd osd) {
        List<ObjectLocation> places = new ArrayList<>();
        for (CollectionId collection : osd.store().collections()) {
            if (collection.pg() != null) {
                osd.objects(collection).forEach(object -> places.add(new ObjectLocation(collection, object)));
            }
        }
        return places;
    }
}
