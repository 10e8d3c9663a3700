package io.spirula.simulator.nemesis;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.types.ObjectId;
import io.spirula.common.types.ShardPgId;
import io.spirula.osd.store.CollectionId;
import io.spirula.osd.store.memory.MemoryStore;
import io.spirula.simulator.SimOsd;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The fault that corrupts one or more objects on one OSD's disk, sometimes while another OSD is briefly down. A
 * client's read or write must detect the damage, or else the PG repair that the simulated administrator requests at the
 * end.
 */
record BitRotFault(CorruptionKind damage) implements Nemesis.FaultInjector {
    private static final Duration BETWEEN_REPAIRS = Duration.ofSeconds(20);

    private static final int MOST_PLACES = 4;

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
        osd.crash();
        boolean done = osd.contents().misplace(place.collection, place.object, source.store(), from, INFO);
        osd.contentsChanged();
        osd.restart();
        return done ? "is replaced by " + from + " of osd." + source.id() : null;
    }

    /** Returns an OSD's collection with a shard of the object, or null if there is none. */
    private static @Nullable CollectionId shardOf(SimOsd osd, ObjectLocation place) {
        return osd.store().collections().stream()
                .filter(place::isIn)
                .findFirst()
                .orElse(null);
    }

    @Override
    public void inject(FaultContext context, RandomGenerator random) {
        inject(context, context.anyOsd(random), place -> true, random);
    }

    /** Damages a few random objects on an OSD, among those that match {@code suitable} and are not being written. */
    void inject(FaultContext context, SimOsd osd, Predicate<ObjectLocation> suitable, RandomGenerator random) {
        List<ObjectLocation> places = places(osd);
        places.removeIf(place -> !suitable.test(place) || isBeingWritten(context, osd, place));
        int times = random.nextInt(1, MOST_PLACES + 1);
        boolean another = random.nextBoolean();
        Duration away = FaultContext.randomDuration(random, 10);
        for (int i = 0; i < times && !places.isEmpty(); i++) {
            rot(context, osd, places.remove(random.nextInt(places.size())), random);
        }
        if (another && context.hasDamagedReplicas()) {
            fallBehind(context, context.anyOsd(random), away);
        }
    }

    /**
     * Returns whether another OSD has a different version of the object. A write in flight may exist nowhere else yet,
     * so no replica could repair it.
     */
    private static boolean isBeingWritten(FaultContext context, SimOsd osd, ObjectLocation place) {
        Bytes version = osd.store().attribute(place.collection, place.object, INFO);
        return context.osds().stream()
                .filter(other -> other != osd)
                .anyMatch(other -> other.store().collections().stream()
                        .filter(place::isIn)
                        .anyMatch(
                                there -> !Objects.equals(version, other.store().attribute(there, place.object, INFO))));
    }

    /**
     * Crashes an OSD for a while, so that it misses writes. This tests that its recovery does not copy data from the
     * corrupted replica.
     */
    private static void fallBehind(FaultContext context, SimOsd osd, Duration away) {
        context.note("osd." + osd.id() + " crashes");
        osd.crash();
        context.startBursts();
        context.healAfter(away, osd::restart);
        context.later(away.dividedBy(2), context::startBursts);
    }

    private void rot(FaultContext context, SimOsd osd, ObjectLocation place, RandomGenerator random) {
        String what = damage.inject(context, osd, place, random);
        if (what == null) {
            return;
        }
        context.note("osd." + osd.id() + "'s copy of " + place.object + " " + what);
        boolean[] asked = new boolean[1];
        context.damage(FaultContext.randomDuration(random, 30), () -> asked[0] = true);
        context.expectRepair(() -> pgOf(osd, place.object) == null);
        repair(context, osd, place.object, asked);
    }

    private static void repair(FaultContext context, SimOsd osd, ObjectId object, boolean[] asked) {
        context.later(BETWEEN_REPAIRS, () -> {
            ShardPgId pg = pgOf(osd, object);
            if (pg != null) {
                if (asked[0]) {
                    context.command("pg repair", "pgid", pg.pg());
                }
                repair(context, osd, object, asked);
            }
        });
    }

    /**
     * Returns the PG that contains the damaged replica now, after splits and merges, or null if it is not damaged any
     * more.
     */
    private static @Nullable ShardPgId pgOf(SimOsd osd, ObjectId object) {
        for (CollectionId collection : osd.store().collections()) {
            if (collection.pg() != null && isAnyDamaged(osd, collection, object.withSnap(ObjectId.HEAD))) {
                return collection.pg();
            }
        }
        return null;
    }

    /** Returns whether a head or one of its clones is damaged. Clones and rollbacks pass the damage between them. */
    private static boolean isAnyDamaged(SimOsd osd, CollectionId collection, ObjectId head) {
        return osd.isDamaged(collection, head)
                || osd.store().list(collection, head.withSnap(0), head, Integer.MAX_VALUE).stream()
                        .anyMatch(clone -> osd.isDamaged(collection, clone));
    }

    private static List<ObjectLocation> places(SimOsd osd) {
        List<ObjectLocation> places = new ArrayList<>();
        for (CollectionId collection : osd.store().collections()) {
            if (collection.pg() != null) {
                osd.objects(collection).forEach(object -> places.add(new ObjectLocation(collection, object)));
            }
        }
        return places;
    }
}
