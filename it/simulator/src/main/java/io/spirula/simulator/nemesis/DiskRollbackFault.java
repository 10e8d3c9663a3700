package io.spirula.simulator.nemesis;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.maps.OsdMap;
import io.spirula.common.maps.pool.PgPool;
import io.spirula.common.message.op.OsdOpReply;
import io.spirula.common.types.EVersion;
import io.spirula.common.types.PgId;
import io.spirula.common.types.ShardPgId;
import io.spirula.osd.peering.PgOsdMapView;
import io.spirula.osd.pg.PlacementGroup;
import io.spirula.osd.pglog.EcPartialWrites;
import io.spirula.osd.pglog.EcRollbackRecords;
import io.spirula.osd.pglog.PgLog;
import io.spirula.osd.pglog.PgMetaObject;
import io.spirula.osd.store.CollectionId;
import io.spirula.osd.store.memory.MemoryStore;
import io.spirula.simulator.SimOsd;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The fault that restores an OSD's disk to an earlier state, as from a backup. Ceph then treats the PG logs of the
 * other replicas as authoritative, so the fault is injected only while those logs are complete.
 *
 * @param ofSettledWrites whether to wait until erasure-coded PGs can no longer roll back the first write that the disk
 *     will lose. With this wait, no acknowledged write may be lost, whichever OSDs are down. Without it, each
 *     erasure-coded PG keeps k other members until the disk is recovered.
 */
record DiskRollbackFault(boolean ofSettledWrites) implements Nemesis.FaultInjector {
    private static final Duration AGAIN = Duration.ofMillis(200);
    private static final int ATTEMPTS = 50;
    /** The time within which an erasure-coded write settles, that is, can no longer be rolled back. */
    private static final Duration SETTLING = Duration.ofSeconds(3);

    @Override
    public void inject(FaultContext context, RandomGenerator random) {
        SimOsd osd = context.anyOsd(random);
        MemoryStore.DiskImage backup = osd.contents().image();
        Map<ShardPgId, EVersion> heads = new TreeMap<>();
        osd.pgs().forEach(pg -> heads.put(pg.id(), pg.members().log().head()));
        boolean isErasure = context.cluster().osdMap().pools().values().stream().anyMatch(PgPool::isErasure);
        boolean needsOtherMembers = isErasure && !ofSettledWrites;
        Duration age = FaultContext.randomDuration(random, 20);
        Duration away = FaultContext.randomDuration(random, 20);
        if (ofSettledWrites) {
            context.startBursts();
            context.postponeHealing(age.plus(SETTLING));
        } else if (needsOtherMembers) {
            context.forbidOutages(); // except for those of crashOthers, since other faults may hit any number of OSDs
        }
        boolean[] isOver = {false};
        BooleanSupplier rollBack = () -> {
            // Unless the cluster is clean, another replica may lack the writes that this one would lose.
            boolean isDue =
                    !isOver[0] && context.cluster().isClean() && (!ofSettledWrites || hasSettled(context, osd, heads));
            isOver[0] |= isDue || !ofSettledWrites;
            if (!isDue) {
                return false;
            }
            context.note("osd." + osd.id() + " is rolled back");
            osd.crash();
            osd.restoreDisk(backup);
            context.damageDisk(away, osd::restart);
            if (ofSettledWrites && random.nextBoolean()) {
                // Otherwise the PGs are likely to become active without the OSD, and then they ignore its log.
                for (SimOsd other : context.osds()) {
                    context.crashFor(other, FaultContext.randomDuration(random, 10));
                }
            } else if (needsOtherMembers) {
                crashOthers(context, osd, random);
            }
            return true;
        };
        attempt(context, age, ofSettledWrites ? ATTEMPTS : 1, rollBack);
        if (needsOtherMembers && random.nextInt(3) > 0) {
            // A write settles with the next one, so the disk goes back as soon as it can lose an acknowledged write.
            context.cluster().network().observe((from, message) -> {
                if (!isOver[0] && message instanceof OsdOpReply reply && isNewer(reply, heads)) {
                    attempt(context, Duration.ZERO, 1, rollBack);
                }
                return true;
            });
        }
    }

    private static boolean isNewer(OsdOpReply reply, Map<ShardPgId, EVersion> heads) {
        return heads.entrySet().stream()
                .anyMatch(head -> head.getKey().pg().equals(reply.pg())
                        && reply.replayVersion().compareTo(head.getValue()) > 0);
    }

    /**
     * Takes down some OSDs whose shards no PG needs to restore those of the reverted disk. Mostly the power fails as
     * well, so that the primary does not remember which writes it has acknowledged.
     */
    private static void crashOthers(FaultContext context, SimOsd reverted, RandomGenerator random) {
        List<SimOsd> others = new ArrayList<>(context.osds());
        others.remove(reverted);
        Collections.shuffle(others, random);
        Set<Integer> absent = new TreeSet<>(Set.of(reverted.id()));
        List<SimOsd> late = new ArrayList<>();
        for (SimOsd other : others) {
            absent.add(other.id());
            if (random.nextBoolean() && isRecoverableWithout(context, absent)) {
                late.add(other);
            } else {
                absent.remove(other.id());
            }
        }
        for (SimOsd other : late) {
            context.note("osd." + other.id() + " crashes");
            other.crash();
            context.healAfter(FaultContext.randomDuration(random, 60), other::restart);
        }
        if (random.nextInt(4) > 0) {
            context.note("the power of all OSDs fails");
            context.osds().forEach(SimOsd::crash);
            context.osds().stream().filter(osd -> !late.contains(osd)).forEach(SimOsd::restart);
        }
    }

    /** Returns whether the acting members of every PG suffice to read its objects without some OSDs. */
    private static boolean isRecoverableWithout(FaultContext context, Set<Integer> absent) {
        OsdMap map = context.cluster().osdMap();
        return map.pools().entrySet().stream()
                .flatMap(pool -> IntStream.range(0, pool.getValue().pgNum())
                        .mapToObj(seed -> PgOsdMapView.of(map, new PgId(pool.getKey(), seed))))
                .allMatch(pg -> pg.redundancy()
                        .isRecoverable(pg.shards(pg.acting()).stream()
                                .filter(member -> !absent.contains(member.osd()))
                                .toList()));
    }

    private static void attempt(FaultContext context, Duration after, int left, BooleanSupplier injection) {
        context.damageDisk(after, () -> {
            if (!injection.getAsBoolean() && left > 1) {
                attempt(context, AGAIN, left - 1, injection);
            }
        });
    }

    private static boolean hasSettled(FaultContext context, SimOsd osd, Map<ShardPgId, EVersion> heads) {
        return osd.isUp() && osd.pgs().stream().allMatch(pg -> hasSettled(context, pg, heads.get(pg.id())));
    }

    /**
     * Returns whether no shard of the PG can still roll back the first write that restoring the disk's backup would
     * lose. Always true for a replicated PG.
     *
     * @param then the head of the PG log when the backup was made, or null if the OSD did not have the PG
     */
    private static boolean hasSettled(FaultContext context, PlacementGroup pg, @Nullable EVersion then) {
        PgLog log = pg.members().log();
        EVersion lacked = then == null || then.compareTo(log.tail()) < 0
                ? EVersion.MAX
                : EcPartialWrites.firstLacked(
                        log.entries().stream(), then, pg.id().shard());
        EVersion needed = lacked.equals(EVersion.MAX) ? log.head() : lacked;
        return pg.members().isReplicated()
                || pg.map().shards(pg.map().acting()).stream().allMatch(member -> {
                    ShardPgId id = pg.id().at(member.shard());
                    Bytes settled = context.osds()
                            .get(member.osd())
                            .contents()
                            .omapValue(CollectionId.of(id), PgMetaObject.objectOf(id), EcRollbackRecords.SETTLED_KEY);
                    return needed.compareTo(settled == null ? EVersion.ZERO : EVersion.CODEC.fromBytes(settled)) <= 0;
                });
    }
}
