package io.spirula.simulator.nemesis;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.types.EVersion;
import io.spirula.common.types.ShardPgId;
import io.spirula.osd.pg.PlacementGroup;
import io.spirula.osd.pglog.PartialWrites;
import io.spirula.osd.pglog.PgLog;
import io.spirula.osd.pglog.PgMeta;
import io.spirula.osd.pglog.Rollbacks;
import io.spirula.osd.store.CollectionId;
import io.spirula.osd.store.memory.MemoryStore;
import io.spirula.simulator.SimOsd;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Restores an OSD's disk to an earlier state, as from a backup or a snapshot. Ceph then treats the PG logs of the other
 * replicas as authoritative, so the fault is injected only while those are complete.
 *
 * @param ofSettledWrites whether the fault waits until, in each erasure-coded PG, the first write that the disk loses
 *     has settled (can no longer be rolled back). Then no acknowledged write may be lost, whichever OSDs are down.
 */
record OldDisk(boolean ofSettledWrites) implements Nemesis.Fault {
    private static final Duration AGAIN = Duration.ofMillis(200);
    private static final int ATTEMPTS = 50;
    /** The time within which an erasure-coded write settles, that is, can no longer be rolled back. */
    private static final Duration SETTLING = Duration.ofSeconds(3);

    @Override
    public void strike(Stage stage, RandomGenerator random) {
        SimOsd osd = stage.anyOsd(random);
        MemoryStore.Disk disk = osd.contents();
        MemoryStore.Image backup = disk.image();
        Map<ShardPgId, EVersion> heads = new TreeMap<>();
        osd.groups().forEach(pg -> heads.put(pg.id(), pg.members().log().head()));
        Duration age = Stage.aWhile(random, 20);
        Duration away = Stage.aWhile(random, 20);
        if (ofSettledWrites) {
            stage.hurry();
            stage.letLast(age.plus(SETTLING));
        }
        attempt(stage, age, ofSettledWrites ? ATTEMPTS : 1, () -> {
            if (!stage.cluster().isClean() || ofSettledWrites && !hasSettled(stage, osd, heads)) {
                return false; // another replica may lack the writes that this one would lose
            }
            stage.note("osd." + osd.id() + " is rolled back by at least " + age);
            osd.crash();
            disk.restore(backup);
            osd.contentsChanged();
            stage.damage(away, osd::restart);
            if (ofSettledWrites && random.nextBoolean()) {
                // Otherwise the PGs are likely to become active without the OSD, and then they ignore its log.
                for (SimOsd other : stage.osds()) {
                    stage.crashFor(other, Stage.aWhile(random, 10));
                }
            }
            return true;
        });
    }

    private static void attempt(Stage stage, Duration after, int left, BooleanSupplier strike) {
        stage.damage(after, () -> {
            if (!strike.getAsBoolean() && left > 1) {
                attempt(stage, AGAIN, left - 1, strike);
            }
        });
    }

    private static boolean hasSettled(Stage stage, SimOsd osd, Map<ShardPgId, EVersion> heads) {
        return osd.isUp() && osd.groups().stream().allMatch(pg -> hasSettled(stage, pg, heads.get(pg.id())));
    }

    /** @param then the head of the PG log when the backup was made, or null if the OSD did not have the PG */
    private static boolean hasSettled(Stage stage, PlacementGroup pg, @Nullable EVersion then) {
        PgLog log = pg.members().log();
        EVersion lacked = then == null || then.compareTo(log.tail()) < 0
                ? EVersion.MAX
                : PartialWrites.firstLacked(log.entries(), then, pg.id().shard());
        EVersion needed = lacked.equals(EVersion.MAX) ? log.head() : lacked;
        return pg.members().areCopies()
                || pg.map().shards(pg.map().acting()).stream().allMatch(member -> {
                    ShardPgId id = pg.id().at(member.shard());
                    Bytes settled = stage.osds()
                            .get(member.osd())
                            .contents()
                            .omapValue(CollectionId.of(id), PgMeta.objectOf(id), Rollbacks.SETTLED_KEY);
                    return needed.compareTo(settled == null ? EVersion.ZERO : EVersion.CODEC.fromBytes(settled)) <= 0;
                });
    }
}
