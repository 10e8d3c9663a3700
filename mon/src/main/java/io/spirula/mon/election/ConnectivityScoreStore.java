package io.spirula.mon.election;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.MalformedInput;
import io.spirula.common.maps.mon.MonMap;
import io.spirula.mon.store.AsyncStoreCommitter;
import io.spirula.mon.store.KeyValueStore;
import io.spirula.mon.store.StoreTransaction;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Persists a monitor's {@link ConnectionTracker} and adapts it to changes of the monitor map. Used only on the
 * monitor's reactor.
 */
public final class ConnectivityScoreStore {
    private static final Logger LOG = LoggerFactory.getLogger(ConnectivityScoreStore.class);
    /** The store key of the connectivity scores, as in Ceph. */
    static final String SCORES = "connectivity_scores";

    private final String name;
    private final Supplier<MonMap> map;
    private final AsyncStoreCommitter committer;
    private final Supplier<ConnectivitySettings> settings;
    private ConnectionTracker tracker;
    /**
     * The monitor names in the rank order that the connectivity tracker currently uses, so that a change of ranks can
     * be detected. Empty until the tracker is first used.
     */
    private List<String> ranks = List.of();

    public ConnectivityScoreStore(
            String name,
            Supplier<MonMap> map,
            KeyValueStore store,
            AsyncStoreCommitter committer,
            Supplier<ConnectivitySettings> settings) {
        this.name = name;
        this.map = map;
        this.committer = committer;
        this.settings = settings;
        tracker = stored(store);
    }

    private ConnectionTracker stored(KeyValueStore store) {
        Bytes bytes = store.get(Elector.PREFIX, SCORES);
        if (bytes != null) {
            try {
                return ConnectionTracker.CODEC.fromBytes(bytes);
            } catch (MalformedInput e) {
                LOG.warn("mon.{} discards its stored connectivity scores: {}", name, e.getMessage());
            }
        }
        return ConnectionTracker.empty(-1, settings.get().halfLifeSeconds());
    }

    /** Returns the connectivity tracker for the ranks of the current monitor map. */
    public ConnectionTracker tracker() {
        MonMap now = map.get();
        if (!now.ranks().equals(ranks)) {
            int rank = now.rank(name);
            if (ranks.isEmpty()) {
                tracker = tracker.fits(rank, now.size()) ? tracker : tracker.forgetting(rank);
            } else {
                List<String> before = ranks;
                tracker = tracker.renumbered(r -> r >= 0 && r < before.size() ? now.rank(before.get(r)) : -1, rank);
            }
            ranks = now.ranks();
        }
        return tracker;
    }

    public int persistInterval() {
        return settings.get().persistInterval();
    }

    /**
     * Returns the scores of the links between the monitors, by which the election strategy {@code connectivity}
     * compares candidates.
     */
    public Electorate.ConnectivityScores links() {
        return new Electorate.ConnectivityScores(tracker(), settings.get().margin());
    }

    Bytes encoded() {
        return ConnectionTracker.CODEC.toBytes(tracker());
    }

    void alive(int peer, Duration span) {
        changed(t -> t.alive(peer, span));
    }

    void dead(int peer, Duration span) {
        changed(t -> t.dead(peer, span));
    }

    private void changed(UnaryOperator<ConnectionTracker> how) {
        tracker = how.apply(tracker().withHalfLife(settings.get().halfLifeSeconds()));
        // No other strategy uses the scores, and a write every few seconds keeps the disk from sleeping.
        if (map.get().strategy() == MonMap.CONNECTIVITY
                && tracker.version() % settings.get().persistInterval() == 0) {
            committer.commit(storedIn(new StoreTransaction()), () -> {});
        }
    }

    /**
     * Merges the encoded connectivity reports that another monitor has sent into this monitor's tracker. Does nothing
     * if {@code scores} is empty.
     */
    void learn(Bytes scores) {
        if (!scores.isEmpty()) {
            tracker = tracker()
                    .learning(
                            ConnectionTracker.CODEC.fromBytes(scores), map.get().size());
        }
    }

    void epochIs(int epoch) {
        tracker = tracker().inEpoch(epoch);
    }

    /** Adds the connectivity scores to a transaction for the store. */
    StoreTransaction storedIn(StoreTransaction transaction) {
        return transaction.put(Elector.PREFIX, SCORES, encoded());
    }

    /** Handles {@code connection scores reset}: removes all reports. */
    public void forget() {
        tracker = tracker().forgetting(tracker().rank());
    }
}
