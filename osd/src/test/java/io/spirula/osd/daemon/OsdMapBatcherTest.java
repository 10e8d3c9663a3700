package io.spirula.osd.daemon;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.env.Clock;
import io.spirula.common.env.Reactor;
import io.spirula.common.message.mon.OsdMapMessage;
import io.spirula.common.types.Uuid;
import io.spirula.osd.daemon.OsdBootSequence.Phase;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class OsdMapBatcherTest {
    /** A reactor with only timers, whose time passes when a test says so. */
    private static final class Timers implements Reactor, Clock {
        private final TreeMap<Long, Runnable> due = new TreeMap<>();
        private long nanos;

        void pass(Duration time) {
            nanos += time.toNanos();
            while (!due.isEmpty() && due.firstKey() <= nanos) {
                due.pollFirstEntry().getValue().run();
            }
        }

        @Override
        public void execute(Runnable task) {
            throw new UnsupportedOperationException();
        }

        @Override
        public Timer schedule(Duration delay, Runnable task) {
            due.put(nanos + delay.toNanos(), task);
            return () -> due.values().remove(task);
        }

        @Override
        public Clock clock() {
            return this;
        }

        @Override
        public boolean isCurrent() {
            return true;
        }

        @Override
        public Instant now() {
            return Instant.EPOCH.plusNanos(nanos);
        }

        @Override
        public long nanoTime() {
            return nanos;
        }
    }

    private final Timers reactor = new Timers();
    private final List<Integer> batches = new ArrayList<>();
    private Duration cost = Duration.ZERO;
    private Phase phase = Phase.ACTIVE;
    private final OsdMapBatcher batcher = new OsdMapBatcher(reactor, () -> phase, batch -> {
        batches.add(batch.size());
        reactor.pass(cost);
    });

    private void add(int messages) {
        for (int i = 0; i < messages; i++) {
            batcher.add(new OsdMapMessage(Uuid.random(new Random(1)), Map.of(), Map.of(), 1, 1, Map.of()));
        }
    }

    @Test
    void cheapMapsDoNotWait() {
        add(3);
        assertThat(batches).containsExactly(1, 1, 1);
    }

    @Test
    void afterACostlyBatchMapsWaitAsLongButAtMostASecond() {
        cost = Duration.ofSeconds(8);
        add(4);
        cost = Duration.ZERO;
        reactor.pass(Duration.ofMillis(999));
        assertThat(batches).containsExactly(1);
        reactor.pass(Duration.ofMillis(1));
        assertThat(batches).containsExactly(1, 3);
    }

    @Test
    void aStoppingOsdTakesMapsOnlyWhenAMessageArrives() {
        cost = Duration.ofMillis(500);
        add(2);
        phase = Phase.STOPPING;
        reactor.pass(Duration.ofSeconds(2));
        assertThat(batches).as("its store may be closed").containsExactly(1);
        add(1);
        assertThat(batches).containsExactly(1, 2);
    }
}
