package io.spirula.mon.quorum;

import io.spirula.common.env.ClockGuard;
import io.spirula.common.env.Reactor;
import io.spirula.common.message.quorum.TimeCheck2;
import io.spirula.common.timer.SingleTaskTimer;
import java.math.BigDecimal;
import java.math.MathContext;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.DoubleSupplier;

/**
 * Measures the differences between the clocks of the leader and its peons, and sends the results to the peons. Leases
 * do not depend on synchronized clocks, but tickets and timestamps do. Skews and latencies are in seconds, by rank.
 * Ceph: Monitor::timecheck.
 *
 * <p>The check also gives the {@link ClockGuard} of each monitor the time of the majority. It uses two fields that Ceph
 * leaves empty: a peon's reply has its doubted jump among the skews, and the report has the majority's time.
 */
public final class TimeCheck {
    /**
     * The interval between measurements. Ceph: mon_timecheck_interval and, while a clock is wrong,
     * mon_timecheck_skew_interval.
     */
    private static final Duration INTERVAL = Duration.ofMinutes(5);

    private static final Duration SKEW_INTERVAL = Duration.ofSeconds(30);

    private final Reactor reactor;
    private final BiConsumer<Integer, TimeCheck2> send;
    private final DoubleSupplier allowedSeconds;
    private final SortedMap<Integer, Long> asked = new TreeMap<>();
    private final SortedMap<Integer, Double> measuredSkews = new TreeMap<>();
    private final SortedMap<Integer, Double> jumps = new TreeMap<>();
    private int self;
    private SortedMap<Integer, Double> skews = new TreeMap<>();
    private SortedMap<Integer, Double> latencies = new TreeMap<>();
    private List<Integer> peons = List.of();
    private long epoch;
    private long round;
    private final SingleTaskTimer timer;

    /**
     * Creates the check of the monitors' clock skew.
     *
     * @param allowedSeconds returns the tolerated skew. Ceph: mon_clock_drift_allowed
     */
    public TimeCheck(Reactor reactor, BiConsumer<Integer, TimeCheck2> send, DoubleSupplier allowedSeconds) {
        this.reactor = reactor;
        timer = new SingleTaskTimer(reactor);
        this.send = send;
        this.allowedSeconds = allowedSeconds;
    }

    /**
     * The clock skews and latencies of the monitors, in seconds by rank. The round number is odd while a time check is
     * running.
     */
    public record SkewsAndLatencies(
            long round,
            double allowedSeconds,
            SortedMap<Integer, Double> skews,
            SortedMap<Integer, Double> latencies) {}

    public SkewsAndLatencies status() {
        return new SkewsAndLatencies(
                round,
                allowedSeconds.getAsDouble(),
                Collections.unmodifiableSortedMap(new TreeMap<>(skews)),
                Collections.unmodifiableSortedMap(new TreeMap<>(latencies)));
    }

    public boolean isSkewed(double seconds) {
        return Math.abs(seconds) > allowedSeconds.getAsDouble();
    }

    /** Formats seconds as C++ streams do, with at most six digits. */
    public static String text(double seconds) {
        return new BigDecimal(seconds)
                .round(new MathContext(6))
                .stripTrailingZeros()
                .toPlainString();
    }

    /** Starts periodic time checks after this monitor has become the leader. */
    public void lead(int electionEpoch, int self, List<Integer> members) {
        stop();
        this.self = self;
        epoch = electionEpoch;
        peons = List.copyOf(members);
        skews.put(self, 0.0);
        latencies.put(self, 0.0);
        measuredSkews.put(self, 0.0);
        if (!peons.isEmpty()) {
            begin();
        }
    }

    /** Stops the time checks because this monitor is no longer the leader. */
    public void stop() {
        timer.cancel();
        epoch = 0;
        round = 0;
        peons = List.of();
        asked.clear();
        measuredSkews.clear();
        jumps.clear();
        skews = new TreeMap<>();
        latencies = new TreeMap<>();
    }

    /** Begins a time check early if the leader's own clock is in doubt, which the others may resolve. */
    public void tick() {
        if (!peons.isEmpty() && asked.isEmpty() && !reactor.clock().isTrusted()) {
            begin();
        }
    }

    private void begin() {
        round += round % 2 == 0 ? 1 : 2;
        asked.clear();
        for (int rank : peons) {
            asked.put(rank, reactor.clock().nanoTime());
            send.accept(rank, new TimeCheck2(TimeCheck2.PING, epoch, round, Instant.EPOCH, Map.of(), Map.of()));
        }
        schedule();
    }

    private void schedule() {
        boolean skewed = skews.values().stream().anyMatch(this::isSkewed);
        timer.set(skewed ? SKEW_INTERVAL : INTERVAL, this::begin);
    }

    public void receive(int from, TimeCheck2 m) {
        switch (m.op()) {
            case TimeCheck2.PING ->
                send.accept(
                        from,
                        new TimeCheck2(
                                TimeCheck2.PONG,
                                m.epoch(),
                                m.round(),
                                reactor.clock().now(),
                                Map.of(0, ownJump()),
                                Map.of()));
            case TimeCheck2.PONG -> answered(from, m);
            case TimeCheck2.REPORT -> {
                epoch = m.epoch();
                round = m.round();
                skews = new TreeMap<>(m.skews());
                latencies = new TreeMap<>(m.latencies());
                if (!m.timestamp().equals(Instant.EPOCH)) {
                    compareWith(m.timestamp());
                }
            }
            default -> {}
        }
    }

    private void answered(int from, TimeCheck2 m) {
        Long sentNanos = m.epoch() == epoch && m.round() == round ? asked.remove(from) : null;
        if (sentNanos == null || peons.isEmpty()) {
            return;
        }
        Instant now = reactor.clock().now();
        double latency = (reactor.clock().nanoTime() - sentNanos) / 1e9;
        double delta = seconds(Duration.between(now, m.timestamp()));
        // Subtracts the round-trip time, which may cause an apparent skew.
        double skew = delta > latency ? delta - latency : delta < -latency ? delta + latency : 0;
        latencies.merge(from, latency, (old, fresh) -> old * 0.8 + fresh * 0.2);
        measuredSkews.put(from, skew);
        jumps.put(from, m.skews().getOrDefault(0, 0.0));
        if (!asked.isEmpty()) {
            return;
        }
        skews = new TreeMap<>(measuredSkews);
        round++;
        jumps.put(self, ownJump());
        Instant agreed = now.plusMillis(Math.round(1000 * skewOfMajority()));
        compareWith(agreed);
        for (int rank : peons) {
            send.accept(rank, new TimeCheck2(TimeCheck2.REPORT, epoch, round, agreed, skews, latencies));
        }
        schedule();
    }

    /**
     * Returns the median skew of the monitors whose clocks have not jumped. If all have, it is the median of the skews
     * that they would have without their jumps. Of two medians, the earlier one expires nothing too soon.
     */
    private double skewOfMajority() {
        boolean allJumped = !jumps.containsValue(0.0);
        List<Double> votes = new ArrayList<>();
        jumps.forEach((rank, jump) -> {
            if (allJumped || jump == 0) {
                votes.add(skews.getOrDefault(rank, 0.0) - jump);
            }
        });
        Collections.sort(votes);
        return votes.get((votes.size() - 1) / 2);
    }

    private double ownJump() {
        return reactor.clock() instanceof ClockGuard clock ? seconds(clock.jump()) : 0;
    }

    private void compareWith(Instant majority) {
        if (reactor.clock() instanceof ClockGuard clock) {
            clock.compareWith(majority);
        }
    }

    private static double seconds(Duration d) {
        return d.getSeconds() + d.getNano() / 1e9;
    }
}
