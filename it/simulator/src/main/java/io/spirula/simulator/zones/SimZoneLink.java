package io.spirula.simulator.zones;

import io.spirula.common.encoding.Bytes;
import io.spirula.simulator.SimHost;
import io.spirula.simulator.Simulation;
import java.time.Duration;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/** One direction of the link between two zones. Messages leave one after the other, at the link's speed. */
final class SimZoneLink {
    /** The link's bandwidth without faults: 20 Mbit/s. */
    static final long USUAL_BYTES_PER_SECOND = 2_500_000;

    /** The link's one-way delay without faults, for a round trip of 100 ms. */
    static final Duration USUAL_DELAY = Duration.ofMillis(50);

    /** The size of the HTTP, TCP and IP headers of each message. */
    private static final int OVERHEAD_BYTES = 400;

    boolean isCut;

    /** Whether some messages are lost, damaged, or delivered much later. */
    boolean isLossy;

    /** The percentage of the requests that a proxy answers with an error. */
    int refusedPercent;

    /** The size of the largest request body that a simulated proxy accepts. */
    int maxBodyBytes = Integer.MAX_VALUE;

    /** The size in bytes above which a message is delayed by ten minutes, while smaller ones overtake it. */
    int quickBytes = Integer.MAX_VALUE;

    long bytesPerSecond = USUAL_BYTES_PER_SECOND;
    Duration delay = USUAL_DELAY;

    /** The number of bytes that have been sent. */
    long bytes;

    private final Simulation simulation;
    private final SimHost wire;
    private final RandomGenerator random;
    private long freeAtNanos;

    SimZoneLink(Simulation simulation, SimHost wire) {
        this.simulation = simulation;
        this.wire = wire;
        this.random = simulation.newRandom();
    }

    void send(Bytes message, Consumer<Bytes> receiver) {
        if (isCut) {
            return;
        }
        bytes += message.size() + OVERHEAD_BYTES;
        long now = simulation.nowNanos();
        freeAtNanos = Math.max(freeAtNanos, now) + (message.size() + OVERHEAD_BYTES) * 1_000_000_000L / bytesPerSecond;
        Duration arrival = delay.plusNanos(freeAtNanos - now).plusMinutes(message.size() > quickBytes ? 10 : 0);
        int fate = isLossy ? random.nextInt(12) : -1;
        if (fate == 0) {
            return;
        }
        if (fate == 1) {
            wire.schedule(arrival.plusMillis(random.nextInt(15_000)), () -> receiver.accept(message));
            return;
        }
        Bytes delivered = fate == 2 ? message.slice(0, random.nextInt(message.size() + 1)) : message;
        wire.schedule(arrival, () -> {
            if (!isCut) {
                receiver.accept(delivered);
            }
        });
    }

    boolean isRefused() {
        return refusedPercent > 0 && random.nextInt(100) < refusedPercent;
    }

    void heal() {
        refusedPercent = 0;
        isCut = false;
        isLossy = false;
        bytesPerSecond = USUAL_BYTES_PER_SECOND;
        delay = USUAL_DELAY;
        freeAtNanos = Math.min(
                freeAtNanos, simulation.nowNanos() + Duration.ofSeconds(10).toNanos());
    }
}
