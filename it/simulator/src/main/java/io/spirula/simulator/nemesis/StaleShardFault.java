package io.spirula.simulator.nemesis;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.maps.pool.PgPool;
import io.spirula.common.pg.SnapSet;
import io.spirula.common.types.EVersion;
import io.spirula.osd.pg.PlacementGroup;
import io.spirula.osd.store.memory.MemoryStore;
import io.spirula.simulator.SimOsd;
import java.time.Duration;
import java.util.Objects;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The fault that makes an OSD lose the latest writes to some erasure-coded shards, although its PG log has these
 * writes. A stale shard is an earlier version as a whole. A torn shard has the onode of one version and the data of
 * another.
 *
 * <p>A primary that reads only its own shard can detect the loss only from the PG log, which must still have the
 * object's last entry. So runs with this fault have long logs, and the fault is not injected while PGs merge. The fault
 * also never removes clones from the snap set of shard 0, because snap trimming would then miss these clones.
 */
public record StaleShardFault(boolean tears) implements Nemesis.FaultInjector {
    @Override
    public void inject(FaultContext context, RandomGenerator random) {
        SimOsd osd = context.anyOsd(random);
        MemoryStore.DiskImage earlier = osd.contents().image();
        Duration age = Duration.ofMillis(random.nextInt(200, 4000));
        context.startBursts();
        context.postponeHealing(age);
        BitRotFault rot = new BitRotFault((same, victim, place, choices) -> goBack(victim, place, earlier, choices));
        context.damage(age, () -> {
            if (context.cluster().isClean()) {
                rot.inject(context, osd, place -> isSuitable(context, osd, place, earlier), random);
            }
        });
    }

    /** Returns whether an object has changed, its last write is in the log, and no crash can undo that write. */
    private static boolean isSuitable(
            FaultContext context, SimOsd osd, BitRotFault.ObjectLocation place, MemoryStore.DiskImage earlier) {
        Bytes then = earlier.attribute(place.collection(), place.object(), BitRotFault.INFO);
        Bytes now = osd.store().attribute(place.collection(), place.object(), BitRotFault.INFO);
        PgPool pool = context.cluster().osdMap().pool(place.object().pool());
        PlacementGroup pg = osd.pg(place.collection().pg());
        if (then == null || Objects.equals(then, now) || pool == null || pg == null || pool.isReplicated()) {
            return false;
        }
        boolean hasSameClones = Objects.equals(
                earlier.attribute(place.collection(), place.object(), SnapSet.ATTRIBUTE),
                osd.store().attribute(place.collection(), place.object(), SnapSet.ATTRIBUTE));
        return pool.pgNumTarget() >= pool.pgNum()
                && (hasSameClones || pg.members().self().shard() != 0)
                && !pg.members().log().versionOf(place.object()).equals(EVersion.ZERO)
                && context.osds().stream()
                        .map(SimOsd::contents)
                        .allMatch(disk -> disk.collections().stream()
                                .filter(place::isIn)
                                .allMatch(there ->
                                        Objects.equals(now, disk.attribute(there, place.object(), BitRotFault.INFO))));
    }

    private @Nullable String goBack(
            SimOsd osd, BitRotFault.ObjectLocation place, MemoryStore.DiskImage earlier, RandomGenerator random) {
        MemoryStore.LostWriteScope torn =
                random.nextBoolean() ? MemoryStore.LostWriteScope.RECORD : MemoryStore.LostWriteScope.DATA;
        MemoryStore.LostWriteScope loss = tears ? torn : MemoryStore.LostWriteScope.ALL;
        osd.crash();
        boolean done = osd.contents().loseWrites(place.collection(), place.object(), earlier, loss);
        osd.contentsChanged();
        osd.restart();
        return done ? "loses its latest writes: " + loss : null;
    }
}
