package io.spirula.testing;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.encoding.Bytes;
import io.spirula.it.support.Tier;
import io.spirula.librados.Rados;
import io.spirula.testing.rados.RadosCluster;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests three monitors in one process. The OSDs and a client must continue after the loss of any monitor. */
@Tag(Tier.CI)
class SeveralMonitorsTest {
    private static String value(Rados rados, String key) {
        return rados.monCommand("{\"prefix\":\"config-key get\",\"key\":\"" + key + "\"}")
                .orThrow()
                .output()
                .utf8();
    }

    private static void set(Rados rados, String key) {
        rados.monCommand("{\"prefix\":\"config-key set\",\"key\":\"" + key + "\",\"val\":\"" + key + "\"}")
                .orThrow();
    }

    @Test
    void theLeadersLossIsNoticedByNobodyForLong() {
        try (InProcessCluster cluster =
                        InProcessCluster.builder().monitors(3).osds(3).start();
                Rados rados = cluster.connect()) {
            rados.createPool("data");
            set(rados, "before");
            for (int round = 0; round < 3; round++) {
                int leader = cluster.leader();
                cluster.stopMonitor(leader);
                set(rados, "round" + round);
                assertThat(value(rados, "before")).isEqualTo("before");
                rados.ioCtx("data").writeFull(Bytes.of("object"), Bytes.of("round " + round));
                assertThat(rados.ioCtx("data").read(Bytes.of("object"), 0, 100)).isEqualTo(Bytes.of("round " + round));
                cluster.startMonitor(leader);
            }
            cluster.awaitHealthy();
            assertThat(value(rados, "round2")).isEqualTo("round2");
        }
    }

    @Test
    void theLeaderIsReportedAfterAnElectionAndNotWithoutAMajority() {
        try (InProcessCluster cluster =
                InProcessCluster.builder().monitors(3).osds(1).start()) {
            for (int round = 0; round < 3; round++) {
                cluster.stopMonitor(0);
                assertThat(cluster.leader()).isEqualTo(1);
                cluster.startMonitor(0);
            }
            cluster.stopMonitor(1);
            cluster.stopMonitor(2);
            assertThat(cluster.leader()).isEqualTo(-1);
        }
    }

    @Test
    void aMonitorThatLostItsStoreGetsItFromTheOthers() {
        try (InProcessCluster cluster =
                        InProcessCluster.builder().monitors(3).osds(1).start();
                Rados rados = cluster.connect()) {
            for (int i = 0; i < 30; i++) {
                set(rados, "key" + i);
            }
            cluster.stopMonitor(2);
            cluster.remakeMonitor(2);
            cluster.startMonitor(2);
            cluster.stopMonitor(1);
            cluster.stopMonitor(0);
            cluster.startMonitor(0);
            assertThat(value(rados, "key29")).isEqualTo("key29");
            set(rados, "after");
        }
    }

    @Test
    void clientsCountAtWhicheverMonitorTheyAre() {
        try (InProcessCluster cluster =
                        InProcessCluster.builder().monitors(3).osds(1).start();
                Rados first = cluster.client().monHost(cluster.monHost(0)).connect();
                Rados second = cluster.client().monHost(cluster.monHost(1)).connect();
                Rados third = cluster.client().monHost(cluster.monHost(2)).connect()) {
            assertThat(second.fsid()).isEqualTo(third.fsid());
            String[] said = {""};
            RadosCluster.await(
                    "the leader has heard of three clients and more",
                    () -> {
                        said[0] = first.monCommand("{\"prefix\":\"features\",\"format\":\"json\"}")
                                .orThrow()
                                .output()
                                .utf8();
                        Matcher clients = Pattern.compile("\"client\":\\[\\{[^}]*\"num\":(\\d+)")
                                .matcher(said[0]);
                        return clients.find() && Integer.parseInt(clients.group(1)) >= 3;
                    },
                    () -> said[0]);
            assertThat(said[0]).containsPattern("\"mon\":\\[\\{[^}]*\"num\":3\\}");
        }
    }

    private static String output(Rados rados, String prefix, String format) {
        return rados.monCommand("{\"prefix\":\"" + prefix + "\",\"format\":\"" + format + "\"}")
                .orThrow()
                .output()
                .utf8();
    }

    private static void awaitManagers(Rados rados, String line) {
        RadosCluster.await(
                "the status has " + line,
                () -> Pattern.compile(line)
                        .matcher(output(rados, "status", "plain"))
                        .find(),
                () -> output(rados, "status", "plain"));
    }

    @Test
    void theOtherMembersOfTheQuorumAreStandbyManagers() {
        try (InProcessCluster cluster =
                        InProcessCluster.builder().monitors(3).osds(1).start();
                Rados rados = cluster.client().monHost(cluster.monHost(2)).connect()) {
            awaitManagers(rados, "mgr: a\\(active, since .*\\), standbys: b, c\n");
            assertThat(output(rados, "status", "json")).contains("\"num_standbys\":2");
            assertThat(output(rados, "mgr stat", "json")).contains("\"num_standby\":2");
            assertThat(output(rados, "mgr dump", "json")).contains("\"name\":\"b\"", "\"name\":\"c\"");
            assertThat(output(rados, "mgr metadata", "json"))
                    .containsSubsequence("\"name\":\"a\"", "\"name\":\"b\"", "\"name\":\"c\"");

            cluster.stopMonitor(0);
            awaitManagers(rados, "mgr: b\\(active, since .*\\), standbys: c\n");
        }
    }
}
