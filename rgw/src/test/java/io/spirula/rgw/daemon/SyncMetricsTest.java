package io.spirula.rgw.daemon;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.env.Clock;
import io.spirula.common.env.Reactor;
import io.spirula.common.metrics.text.PrometheusTextWriter;
import io.spirula.rgw.crypt.EncryptionSettings;
import io.spirula.rgw.storage.GatewayStorageLayer;
import io.spirula.rgw.store.MemoryStore;
import io.spirula.rgw.sync.MultisiteAgent;
import io.spirula.rgw.sync.OpenZone;
import io.spirula.rgw.sync.SyncLimits;
import io.spirula.rgw.sync.ZoneTransport;
import io.spirula.rgw.zone.Period;
import io.spirula.rgw.zone.RealmMembership;
import io.spirula.rgw.zone.SyncBacklog;
import io.spirula.rgw.zone.SyncStatus;
import io.spirula.rgw.zone.ZoneConfigStore;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Tests the metrics of the replication between zones. */
class SyncMetricsTest {
    /** A reactor whose time stands still. */
    private static final class Frozen implements Reactor, Clock {
        @Override
        public Clock clock() {
            return this;
        }

        @Override
        public Instant now() {
            return Instant.ofEpochSecond(100);
        }

        @Override
        public long nanoTime() {
            return 0;
        }

        @Override
        public void execute(Runnable task) {
            task.run();
        }

        @Override
        public Timer schedule(Duration delay, Runnable task) {
            if (delay.isZero()) {
                task.run();
            }
            return () -> {};
        }

        @Override
        public boolean isCurrent() {
            return true;
        }
    }

    private final Frozen reactor = new Frozen();
    private final ZoneTransport silent = (endpoint, authorization, body, timeout) -> new CompletableFuture<>();
    private final MultisiteAgent site = GatewayStorageLayer.open(
                    new MemoryStore(), reactor, new Random(1), Duration.ZERO, EncryptionSettings.DEFAULT)
            .thenCompose(gateway -> OpenZone.open(gateway, reactor, silent, SyncLimits.DEFAULT))
            .join()
            .site();

    private String page() {
        site.start();
        return SyncMetrics.add(new PrometheusTextWriter(), site, "1").toString();
    }

    @Test
    void aGatewayWithoutARealmHasNoneAndStoresNoStatus() {
        assertThat(page()).isEmpty();
        assertThat(site.store().read(ZoneConfigStore.STATUS).join()).isNull();
    }

    @Test
    void aGatewayShowsTheStatusThatAnotherOneHasWritten() {
        Period.ZoneGroup group = Period.ZoneGroup.named("g", "world")
                .with(new Period.Zone("e", "east", List.of()))
                .with(new Period.Zone("w", "west", List.of()))
                .withMaster("e");
        SyncBacklog backlog = new SyncBacklog(97_000, 412, 5000, 4_000, 0, List.of(), List.of());
        SyncStatus.PeerZoneSyncStatus east = new SyncStatus.PeerZoneSyncStatus("e", "no answer", "", "", 0, 0, backlog);
        SyncStatus.PeerZoneSyncStatus uncounted =
                new SyncStatus.PeerZoneSyncStatus("north", "", "", "", 0, 0, SyncBacklog.UNKNOWN);
        site.store()
                .put(ZoneConfigStore.PERIOD, Period.first("r", "earth", "p").with(group))
                .join();
        site.store()
                .put(ZoneConfigStore.SELF, new RealmMembership.ZoneIdentity("w", "key", "secret"))
                .join();
        site.store()
                .put(
                        ZoneConfigStore.STATUS,
                        new SyncStatus("other", 99_000, 5_000, new TreeMap<>(), List.of(east, uncounted)))
                .join();
        assertThat(page())
                .containsPattern("ceph_rgw_sync_behind_seconds.*dest_zone=\"east\".* 93")
                .containsPattern("ceph_rgw_sync_pending_changes.*east.* 412")
                .containsPattern("ceph_rgw_sync_reachable.*east.* 0")
                .containsPattern("ceph_rgw_sync_reachable.*north.* 1")
                .doesNotContainPattern("ceph_rgw_sync_(behind|pending|full_sync).*north")
                .containsPattern("ceph_rgw_sync_metadata_behind_seconds.* 95");
    }
}
