package io.spirula.mon.scrub;

import static io.spirula.common.config.MonConf.MON_SCRUB_INTERVAL;
import static io.spirula.common.config.MonConf.MON_SCRUB_MAX_KEYS;
import static io.spirula.common.config.MonConf.MON_SCRUB_TIMEOUT;

import io.spirula.common.command.CommandHandlerResult;
import io.spirula.common.config.Config;
import io.spirula.common.env.Reactor;
import io.spirula.common.maps.HealthCheck;
import io.spirula.common.maps.mon.MonMap;
import io.spirula.common.message.mon.LogEntry;
import io.spirula.common.message.quorum.MonScrub;
import io.spirula.common.monclient.ClusterLog;
import io.spirula.common.timer.SingleTaskTimer;
import io.spirula.common.types.Errno;
import io.spirula.mon.quorum.QuorumStatus;
import io.spirula.mon.service.PaxosProposalQueue;
import io.spirula.mon.store.KeyValueStore;
import io.spirula.mon.store.StoreFailure;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Compares the stores of the monitors in the quorum, on the leader: for {@code mon scrub}, every mon_scrub_interval,
 * and after each election while a difference is known. Raises the health check MON_STORE_DAMAGED for the monitors that
 * differ from the majority or cannot read their store.
 *
 * <p>Each step compares one {@link StoreRange} at one Paxos version. Commits continue meanwhile, and a step is repeated
 * if a store has passed its version. Source: mon/Monitor.cc, Monitor::scrub.
 */
public final class LeaderStoreScrub {
    private static final String UNREADABLE = "cannot read its store: replace the store";
    private static final Duration RETRY_DELAY = Duration.ofMillis(100);

    private final KeyValueStore store;
    private final Reactor reactor;
    private final Config config;
    private final ClusterLog log;
    private final PaxosProposalQueue proposals;
    private final Supplier<MonMap> monmap;
    private final Supplier<QuorumStatus> quorum;
    private final BiConsumer<Integer, MonScrub> send;
    private final SingleTaskTimer timeout;
    private @Nullable Run running;
    private boolean hasRunSinceElection;

    /** @param send sends a message to the monitor of a rank */
    public LeaderStoreScrub(
            KeyValueStore store,
            Reactor reactor,
            Config config,
            ClusterLog log,
            PaxosProposalQueue proposals,
            Supplier<MonMap> monmap,
            Supplier<QuorumStatus> quorum,
            BiConsumer<Integer, MonScrub> send) {
        this.store = store;
        this.reactor = reactor;
        this.config = config;
        this.log = log;
        this.proposals = proposals;
        this.monmap = monmap;
        this.quorum = quorum;
        this.send = send;
        timeout = new SingleTaskTimer(reactor);
    }

    /** Handles {@code mon scrub}. The result appears in the cluster log. */
    public CommandHandlerResult start() {
        if (running != null) {
            return CommandHandlerResult.refused(
                    Errno.EBUSY, "a scrub is already in progress, and has compared " + running.compared + " keys");
        }
        hasRunSinceElection = true;
        running = new Run();
        running.advance(StoreRange.Position.FIRST);
        return CommandHandlerResult.text("");
    }

    /** Starts a scrub if one is due. Must be called while Paxos is writeable. */
    public void tick() {
        StoreScrubResult last = StoreScrubResult.load(store, monmap.get());
        Duration interval = config.get(MON_SCRUB_INTERVAL);
        Duration age = Duration.between(last.finished(), reactor.clock().now()).abs();
        boolean isDue = interval.isPositive() && age.compareTo(interval) >= 0;
        if (isDue || !hasRunSinceElection && !last.findings().isEmpty()) {
            start();
        }
    }

    /** Ends the scrub, because this monitor has left the quorum. */
    public void cancel() {
        if (running != null) {
            log.info("scrub interrupted by an election after " + running.compared + " keys");
        }
        hasRunSinceElection = false;
        end();
    }

    private void end() {
        running = null;
        timeout.cancel();
    }

    /** Handles a peon's checksums. */
    public void replied(int rank, MonScrub reply) {
        if (running != null) {
            running.replied(rank, reply);
        }
    }

    public void check(Consumer<HealthCheck> add) {
        Map<String, String> findings = lastFindings();
        List<String> detail = new ArrayList<>();
        findings.forEach((name, finding) -> detail.add("mon." + name + " " + finding));
        if (!detail.isEmpty()) {
            String summary = "scrub found errors in the store of mon " + String.join(",", findings.keySet());
            add.accept(new HealthCheck("MON_STORE_DAMAGED", HealthCheck.ERR, summary, detail.size(), detail));
        }
    }

    /** Returns the findings of the last scrub about the monitors that are still in the map. */
    public Map<String, String> lastFindings() {
        Map<String, String> findings =
                new TreeMap<>(StoreScrubResult.load(store, monmap.get()).findings());
        findings.keySet().retainAll(monmap.get().ranks());
        return findings;
    }

    /** One comparison of the whole stores. Monitors are identified by their ranks. */
    private final class Run {
        private final int self = quorum.get().rank();
        private final List<String> names = monmap.get().ranks();
        private final SortedSet<Integer> members = quorum.get().quorum();
        private final Set<Integer> unreadable = new TreeSet<>();
        private final Map<Integer, Set<String>> differingPrefixes = new TreeMap<>();
        private final Map<Integer, MonScrub.Digest> digests = new TreeMap<>();
        private StoreRange.Position position = StoreRange.Position.FIRST;
        private int keysMax;
        private long compared;

        /** The leader's range while the peons' replies are awaited, otherwise null. */
        private @Nullable StoreRange own;

        void advance(StoreRange.Position next) {
            position = next;
            own = null;
            timeout.set(config.get(MON_SCRUB_TIMEOUT), () -> {
                log.warn("scrub timed out after " + compared + " keys");
                end();
            });
            reactor.execute(this::request);
        }

        private void retry() {
            own = null;
            reactor.schedule(RETRY_DELAY, this::request);
        }

        private void request() {
            if (running != this) {
                return;
            }
            keysMax = config.count(MON_SCRUB_MAX_KEYS);
            StoreRange range;
            try {
                range = StoreRange.read(store, position, keysMax);
            } catch (StoreFailure e) {
                log.log(LogEntry.Level.ERROR, "scrub: " + e.getMessage());
                unreadable.add(self);
                finish(false);
                return;
            }
            if (range == null) {
                retry();
                return;
            }
            own = range;
            digests.clear();
            digests.put(self, range.digest());
            MonScrub request = new MonScrub(
                    MonScrub.SCRUB, range.version(), MonScrub.Digest.EMPTY, keysMax, position.prefix(), position.key());
            awaited().forEach(rank -> send.accept(rank, request));
            compareIfComplete(range);
        }

        private List<Integer> awaited() {
            return members.stream()
                    .filter(rank -> !digests.containsKey(rank) && !unreadable.contains(rank))
                    .toList();
        }

        void replied(int rank, MonScrub reply) {
            StoreRange range = own;
            if (range == null
                    || !awaited().contains(rank)
                    || reply.keysMax() != keysMax
                    || !position.equals(new StoreRange.Position(reply.prefix(), reply.key()))) {
                return;
            }
            if (reply.version() == PeonStoreScrub.UNREADABLE) {
                unreadable.add(rank);
            } else if (reply.version() == range.version()) {
                digests.put(rank, reply.digest());
            } else if (reply.version() > range.version()) {
                retry();
                return;
            }
            compareIfComplete(range);
        }

        private void compareIfComplete(StoreRange range) {
            if (!awaited().isEmpty()) {
                return;
            }
            MonScrub.Digest majority = digests.values().stream()
                    .filter(digest -> 2 * Collections.frequency(digests.values(), digest) > digests.size())
                    .findFirst()
                    .orElse(null);
            digests.forEach((rank, digest) -> {
                for (MonScrub.Digest other : majority == null ? digests.values() : List.of(majority)) {
                    String prefix = firstDifference(digest, other);
                    if (prefix != null
                            && differingPrefixes
                                    .computeIfAbsent(rank, _ -> new TreeSet<>())
                                    .add(prefix)) {
                        log.log(
                                LogEntry.Level.ERROR,
                                "scrub mismatch: mon." + names.get(rank) + " differs in " + prefix);
                    }
                }
            });
            compared += range.digest().keys().values().stream()
                    .mapToLong(Long::longValue)
                    .sum();
            if (range.next() == null) {
                finish(true);
            } else {
                advance(range.next());
            }
        }

        /** Commits the findings. Earlier ones remain for the monitors whose stores were not compared completely. */
        private void finish(boolean isComplete) {
            own = null;
            timeout.cancel();
            proposals.whenWriteable(() -> {
                Map<String, String> findings = lastFindings();
                List<String> checked = members.stream().map(names::get).toList();
                if (isComplete) {
                    checked.forEach(findings::remove);
                }
                differingPrefixes.forEach((rank, prefixes) ->
                        findings.put(names.get(rank), "differs from other monitors in " + String.join(", ", prefixes)));
                unreadable.forEach(rank -> findings.put(names.get(rank), UNREADABLE));
                proposals.commitUnversioned(new StoreScrubResult(reactor.clock().now(), findings).toTransaction());
                if (differingPrefixes.isEmpty() && unreadable.isEmpty()) {
                    log.info("scrub ok on " + String.join(",", checked) + ": " + compared + " keys");
                }
                end();
            });
        }
    }

    /**
     * Returns the first prefix in which two ranges differ, or null if they are equal. Later prefixes may differ only
     * because a missing key has moved the end of the range.
     */
    private static @Nullable String firstDifference(MonScrub.Digest one, MonScrub.Digest other) {
        return Stream.concat(one.keys().keySet().stream(), other.keys().keySet().stream())
                .sorted()
                .filter(prefix -> !Objects.equals(
                                one.keys().get(prefix), other.keys().get(prefix))
                        || !Objects.equals(
                                one.checksums().get(prefix), other.checksums().get(prefix)))
                .findFirst()
                .orElse(null);
    }
}
