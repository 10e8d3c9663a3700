package io.spirula.simulator.fs;

import static java.util.Objects.requireNonNull;

import io.spirula.common.auth.CryptoKey;
import io.spirula.common.auth.EntityAuth;
import io.spirula.common.auth.KeyType;
import io.spirula.common.auth.Keyring;
import io.spirula.common.command.CommandHandlerResult;
import io.spirula.common.command.CommandInvocation;
import io.spirula.common.command.Json;
import io.spirula.common.config.Config;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.maps.mon.MonInfo;
import io.spirula.common.types.EntityAddr;
import io.spirula.common.types.EntityName;
import io.spirula.common.types.EntityType;
import io.spirula.mds.daemon.MdsDaemon;
import io.spirula.mds.daemon.MdsException;
import io.spirula.mds.hook.FsHook;
import io.spirula.mds.rank.Rank;
import io.spirula.simulator.SimCluster;
import io.spirula.simulator.SimHost;
import io.spirula.simulator.SimulationFailure;
import io.spirula.testing.rados.ClusterBlueprint;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** A simulated metadata server. It respawns when it loses its rank, as the real program does. */
final class SimMds {
    final SimHost host;

    /** The heap size that the next MDS process is configured with. */
    long heapBytes = Long.MAX_VALUE;

    /** Whether the daemon may report its rank as damaged without failing the simulation. */
    boolean expectsDamage;

    private final SimCluster cluster;
    private final Config config;
    private final Keyring keyring;
    private final List<FsHook> hooks;
    private final EntityAddr address;
    private final RandomGenerator random;
    private @Nullable MdsDaemon daemon;

    SimMds(SimCluster cluster, int index, Map<String, String> options, List<FsHook> hooks) {
        this.hooks = hooks;
        this.cluster = cluster;
        var name = new EntityName(EntityType.MDS, ClusterBlueprint.monitorName(index));
        host = new SimHost(cluster.simulation(), name.toString());
        random = cluster.simulation().newRandom();
        config = cluster.blueprint().config(name).with(options);
        address = EntityAddr.msgr2("10.0.2." + (index + 1), 0, 0);
        Map<String, String> caps =
                Map.of("mds", "allow", "mon", "allow profile mds", "osd", "allow rwx tag cephfs *=*");
        keyring =
                Keyring.EMPTY.with(name, new EntityAuth(CryptoKey.generate(KeyType.AES256K, random, host.now()), caps));
    }

    Keyring keyring() {
        return keyring;
    }

    /** Returns the rank that the daemon serves, or null. */
    @Nullable
    Rank activeRank() {
        Rank rank = daemon == null || !host.isUp() ? null : daemon.rank();
        return rank != null && rank.isActive() ? rank : null;
    }

    boolean isActive() {
        return activeRank() != null;
    }

    boolean holds(int number) {
        Rank rank = activeRank();
        return rank != null && rank.number() == number;
    }

    boolean isMigrating() {
        Rank rank = activeRank();
        return rank != null && rank.isMigrating();
    }

    /** Runs a command of {@code ceph tell}. */
    CompletableFuture<CommandHandlerResult> tell(Json command) {
        CompletableFuture<CommandHandlerResult> outcome = new CompletableFuture<>();
        CommandInvocation call = CommandInvocation.parse(
                List.of(Json.render(command, "json").utf8()), Bytes.EMPTY, CommandInvocation.Caller.NOBODY);
        host.execute(() -> requireNonNull(daemon).commandTable().run(call, outcome::complete));
        return outcome;
    }

    /** Ends the process, if there is one, and starts another. */
    void restart() {
        host.crash();
        host.restart();
        daemon = new MdsDaemon(new MdsDaemon.MdsDependencies(
                config,
                heapBytes,
                host,
                random,
                cluster.network().messengers(host),
                address,
                MonInfo.unnamed(cluster.blueprint().monitors()),
                cluster.blueprint().authSettings(config.name()),
                keyring,
                hooks,
                Map.of(),
                this::failed));
        host.execute(daemon::start);
    }

    private void failed(MdsException why) {
        if (why.restarts()
                && (expectsDamage || !String.valueOf(why.getMessage()).contains("damaged"))) {
            cluster.simulation().after(0, cluster.operator(), this::restart);
        } else {
            cluster.simulation().fail(new SimulationFailure(host + " has failed: " + why.getMessage(), why));
        }
    }
}
