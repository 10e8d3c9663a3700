package io.spirula.simulator.nemesis;

import io.spirula.simulator.SimHost;
import io.spirula.simulator.SimNetwork;
import io.spirula.simulator.SimOsd;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/**
 * Cuts the network between some hosts and an OSD, in one or both directions, permanently or repeatedly for a moment.
 */
record NetworkPartitionFault(CutOffPeers side) implements Nemesis.FaultInjector {
    /** The hosts that are cut off from the OSD. */
    enum CutOffPeers {
        OSDS,
        MONITORS,
        CLIENTS
    }

    @Override
    public void inject(FaultContext context, RandomGenerator random) {
        SimOsd osd = context.anyOsd(random);
        List<SimHost> others = new ArrayList<>();
        switch (side) {
            case OSDS -> context.osds().stream().filter(o -> o != osd).forEach(o -> others.add(o.host()));
            case MONITORS -> context.cluster().monitors().forEach(m -> others.add(m.host()));
            case CLIENTS -> context.clients().forEach(c -> others.add(c.host()));
        }
        if (random.nextBoolean()) {
            others.removeIf(other -> others.size() > 1 && random.nextBoolean());
        }
        boolean inward = random.nextInt(3) > 0;
        boolean outward = !inward || random.nextBoolean();
        Duration lasts = FaultContext.randomDuration(random, 60);
        boolean flapping = random.nextInt(3) == 0;
        context.note(osd.host() + " is cut off from " + others + (inward ? " in" : "") + (outward ? " out" : "")
                + " for " + lasts + (flapping ? ", flapping" : ""));
        SimNetwork network = context.cluster().network();
        boolean[] over = new boolean[1];
        Consumer<Boolean> line = cut -> {
            BiConsumer<SimHost, SimHost> change = cut ? network::cut : network::restore;
            for (SimHost other : others) {
                if (inward) {
                    change.accept(other, osd.host());
                }
                if (outward) {
                    change.accept(osd.host(), other);
                }
            }
        };
        line.accept(true);
        if (flapping) {
            flap(context, random, over, line, false);
        }
        context.healAfter(lasts, () -> {
            over[0] = true;
            line.accept(false);
        });
    }

    private static void flap(
            FaultContext context, RandomGenerator random, boolean[] over, Consumer<Boolean> line, boolean cut) {
        context.later(Duration.ofMillis(random.nextInt(200, 4_000)), () -> {
            if (!over[0]) {
                line.accept(cut);
                flap(context, random, over, line, !cut);
            }
        });
    }
}
