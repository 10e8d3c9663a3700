package io.spirula.simulator.run;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.maps.OsdMap;
import io.spirula.it.support.Tier;
import io.spirula.librados.ClusterAccess;
import io.spirula.librados.Rados;
import io.spirula.rgw.migration.PoolMigration;
import io.spirula.rgw.store.rados.GatewayPools;
import io.spirula.simulator.MonCommandJson;
import io.spirula.simulator.SimCluster;
import io.spirula.simulator.SimHost;
import io.spirula.simulator.Simulation;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag(Tier.CI)
class IndexRedundancyTest {
    private static final Duration PATIENCE = Duration.ofMinutes(10);

    private final Simulation simulation = new Simulation(1);

    private <T> T get(CompletableFuture<T> future) {
        assertThat(simulation.runUntil(future::isDone, PATIENCE)).isTrue();
        return future.join();
    }

    private void command(Rados operator, String prefix, Object... arguments) {
        get(operator.async().monCommand(MonCommandJson.json(prefix, arguments))).orThrow();
    }

    @ParameterizedTest
    @CsvSource({"2, 5, 3", "3, 5, 4", "3, 3, 3"})
    void theIndexSurvivesWhatTheNewCodeSurvivesIfItsRuleHasThePlaces(int m, int hosts, int copies) {
        SimCluster cluster =
                new SimCluster(simulation, 1, 5, hosts, new TreeMap<>(Map.of("osd crush chooseleaf type", "1")), false);
        assertThat(simulation.runUntil(cluster::isClean, PATIENCE)).isTrue();
        Rados operator = get(cluster.connect(new SimHost(simulation, "client.operator")));
        get(GatewayWorkload.createPools(operator));
        command(
                operator,
                "osd erasure-code-profile set",
                "name",
                "code",
                "profile",
                List.of("k=2", "m=" + m, "crush-failure-domain=osd"));
        command(
                operator,
                "osd pool create",
                "pool",
                "wide",
                "pg_num",
                1,
                "pool_type",
                "erasure",
                "erasure_code_profile",
                "code");
        var gateway = get(SimMigration.open(cluster, new SimHost(simulation, "client.tool")));
        simulation.runFor(Duration.ofSeconds(10)); // The manager learns the sizes of the OSDs.

        get(get(PoolMigration.plan(
                        gateway.metadata(),
                        gateway.storage(),
                        gateway.ids(),
                        gateway.background(),
                        PoolMigration.STANDARD,
                        "wide",
                        _ -> {}))
                .run(Duration.ZERO));

        OsdMap map = get(ClusterAccess.latestOsdMap(operator.async()));
        assertThat(List.of(GatewayPools.INDEX, GatewayPools.META))
                .extracting(pool -> requireNonNull(map.pool(map.poolId(pool))).size())
                .containsOnly(copies);
    }
}
