package io.spirula.it.dashboard;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.spirula.it.support.Tier;
import java.io.UncheckedIOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the management API while the active manager and its settings change. */
@Tag(Tier.CI)
class ManagerChangeTest {
    @Test
    void aTokenWorksWithTheNextManagerUntilTheModuleIsDisabled() {
        try (ManagedCluster cluster = ManagedCluster.start(3)) {
            String token = cluster.logIn(ManagedCluster.ADMIN);
            String before = cluster.url();
            cluster.cluster().stopMonitor(cluster.cluster().leader());
            cluster.awaitUrl(url -> !url.isEmpty() && !url.equals(before));
            assertEquals(200, cluster.send("GET", "api/summary", "", token).statusCode());

            cluster.run("{\"prefix\":\"mgr module disable\",\"module\":\"dashboard\"}", "");
            String last = cluster.url();
            cluster.awaitUrl(String::isEmpty);
            assertThrows(UncheckedIOException.class, () -> cluster.send("GET", last, "", ""));
        }
    }
}
