package io.spirula.simulator.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.deployment.S3Pools;
import io.spirula.common.encoding.Bytes;
import io.spirula.it.support.Tier;
import io.spirula.librados.IoCtx;
import io.spirula.librados.ObjectCursor;
import io.spirula.librados.Rados;
import io.spirula.mgr.plan.ClusterCommand;
import io.spirula.rgw.journal.PoolJournal;
import io.spirula.simulator.SimCluster;
import io.spirula.simulator.SimHost;
import io.spirula.simulator.Simulation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Stores objects around the limit of packs in a pool with the code 8+2. */
@Tag(Tier.CI)
class WideStripeTest {
    private static final Duration PATIENCE = Duration.ofMinutes(2);

    private final Simulation simulation = new Simulation(1);

    private <T> T await(CompletableFuture<T> future) {
        return simulation.await(future, PATIENCE);
    }

    @Test
    void objectsOfLessThanTwoStripesShareAPackAndAllCanBeRead() {
        var cluster = new SimCluster(simulation, 10, new TreeMap<>(Map.of("osd pool default pg num", "1")));
        assertThat(simulation.runUntil(cluster::isClean, PATIENCE)).isTrue();
        Rados operator = await(cluster.connect(new SimHost(simulation, "client")));
        List<String> profile = List.of("k=8", "m=2", "crush-failure-domain=osd");
        Stream.of(
                        ClusterCommand.of(
                                "osd erasure-code-profile set", "name", "default", "force", true, "profile", profile),
                        ClusterCommand.of("osd pool create", "pool", S3Pools.DATA, "pool_type", "erasure"))
                .forEach(command ->
                        await(operator.async().monCommand(command.json())).orThrow());
        await(GatewayWorkload.createPools(operator));
        IoCtx data = await(operator.async().ioCtx(S3Pools.DATA));
        SimGateway gateway = new GatewayWorkload(
                        1, cluster, new SplittableRandom(1), new PoolWorkload(cluster, data, true))
                .sessions.getFirst();
        await(gateway.open());
        await(gateway.gateway().users().replace(null, S3Client.USER));
        await(gateway.client().send("PUT", "/main"));
        List<Bytes> bodies = Stream.of(16_385, 65_535, 65_536)
                .map(size -> Bytes.of("x".repeat(size)))
                .toList();

        bodies.forEach(body -> await(gateway.client().send("PUT", "/main/" + body.size(), body)));
        simulation.runFor(Duration.ofSeconds(20));

        assertThat(await(GatewayWorkload.names(data.async(), ObjectCursor.START, new ArrayList<>())))
                .filteredOn(name -> PackCheck.packOf(name) == null && !PoolJournal.isPart(name))
                .hasSize(1);
        assertThat(bodies)
                .allSatisfy(body -> assertThat(await(gateway.client().send("GET", "/main/" + body.size()))
                                .body())
                        .isEqualTo(body));
    }
}
