package io.spirula.mon.daemon;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.maps.fs.MdsState;
import io.spirula.mon.service.DaemonMetadata;
import io.spirula.mon.store.StoreTransaction;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Checks that the monitors refuse the OSDs and metadata servers of release 0.1. */
class OldReleaseTest extends MetadataServersFixture<TestMonitor> {
    private static final Map<String, String> OLD = Map.of("spirula_version", "0.1.0");

    OldReleaseTest() {
        super(new TestMonitor());
    }

    private void assertLoggedOnce(String daemon) {
        mon.pass(Duration.ofSeconds(5));
        assertThat(mon.output("{\"prefix\":\"log last\",\"num\":100}"))
                .containsOnlyOnce(daemon + ": it runs release 0.1: upgrade by way of release 0.2, or with a stop");
    }

    @Test
    void anOsdBootsOnlyAfterItsUpgrade() {
        Map<String, String> current = mon.osdMetadata;
        mon.osdMetadata = OLD;
        mon.bootOsd(1);
        mon.bootOsd(1);
        assertLoggedOnce("osd.1 may not boot");
        assertThat(mon.daemon.osdmap().map().isUp(1)).isFalse();

        mon.osdMetadata = Map.of("spirula_version", "0.2.0");
        mon.bootOsd(1);
        mon.pass(Duration.ofSeconds(5));
        assertThat(mon.daemon.osdmap().map().isUp(1))
                .as("PGs may serve only reads")
                .isFalse();

        mon.osdMetadata = current;
        mon.bootOsd(1);
        mon.pass(Duration.ofSeconds(5));
        assertThat(mon.daemon.osdmap().map().isUp(1)).isTrue();
    }

    @Test
    void anOsdThatAnEarlierMonitorHasAdmittedIsMarkedDown() {
        mon.bootOsd(1);
        mon.pass(Duration.ofSeconds(5));
        mon.store.apply(new StoreTransaction().put("osd_metadata", "1", DaemonMetadata.encode(OLD)));

        TestMonitor upgraded = new TestMonitor(mon.store, false);
        upgraded.pass(Duration.ofSeconds(10));

        assertThat(upgraded.daemon.osdmap().map().isUp(0)).isTrue();
        assertThat(upgraded.daemon.osdmap().map().isUp(1)).isFalse();
    }

    @Test
    void aMetadataServerGetsNoPlaceInTheMap() {
        Daemon old = new Daemon("old");
        old.ask(MdsState.BOOT);

        assertLoggedOnce("mds.old may not run");
        assertThat(old.state()).isEqualTo(MdsState.DNE);
    }

    @Test
    void aMetadataServerThatAnEarlierMonitorHasAdmittedIsBlocklisted() {
        Daemon daemon = new Daemon("x");
        daemon.ask(MdsState.ACTIVE);
        mon.store.apply(new StoreTransaction()
                .put("mds_metadata", Long.toString(daemon.connection.globalId), DaemonMetadata.encode(OLD)));

        daemon.ask(MdsState.ACTIVE);

        assertLoggedOnce("mds.x may not run");
        assertThat(daemon.isBlocklisted()).isTrue();
    }
}
