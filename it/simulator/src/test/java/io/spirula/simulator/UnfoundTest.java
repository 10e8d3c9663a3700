package io.spirula.simulator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.spirula.common.command.CommandHandlerResult;
import io.spirula.common.command.CommandInvocation;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.pg.PgState;
import io.spirula.common.pg.PgStats;
import io.spirula.common.types.PgId;
import io.spirula.librados.AsyncIoCtx;
import io.spirula.librados.AsyncRados;
import io.spirula.librados.IoCtx;
import io.spirula.librados.Rados;
import io.spirula.simulator.check.ReplicaComparison;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests objects of which only an outdated replica is available. The results must be equal to those of upstream Ceph,
 * which are recorded.
 */
class UnfoundTest extends ClusterScenario {
    private final SimCluster cluster = new SimCluster(simulation, 2, new TreeMap<>());
    private final CompletableFuture<Rados> connected =
            cluster.client(new SimHost(simulation, "client")).connectAsync();
    private AsyncRados client;
    private AsyncIoCtx io;
    private PgId pg = new PgId(0, 0);
    private SimOsd current = cluster.osds().getFirst();
    private SimOsd behind = cluster.osds().getFirst();
    private SimOsd asked = cluster.osds().getFirst();

    UnfoundTest() {
        super(3);
    }

    @Override
    SimCluster cluster() {
        return cluster;
    }

    @BeforeEach
    void theOnlyOsdLeftHasAnOutdatedCopy() {
        await("it is clean", cluster::isClean);
        client = await(connected).async();
        command("{\"prefix\":\"osd pool create\",\"pool\":\"u\",\"pg_num\":1,\"size\":2}");
        command("{\"prefix\":\"osd pool set\",\"pool\":\"u\",\"var\":\"min_size\",\"val\":\"1\"}");
        IoCtx pool = await(client.ioCtx("u"));
        io = pool.async();
        pg = new PgId(pool.poolId(), 0);
        await("the pool is clean", cluster::isClean);
        List<Integer> acting = cluster.osdMap().pgToUpActing(pg).acting();
        current = cluster.osds().get(acting.get(0));
        behind = cluster.osds().get(acting.get(1));
        asked = behind;
        write("o1", "one");
        write("o2", "one");
        behind.crash();
        await("one is down", () -> !cluster.osdMap().isUp(behind.id()));
        write("o1", "two");
        write("o4", "two");
        command("{\"prefix\":\"osd set\",\"key\":\"norecover\"}");
        behind.restart();
        await("both are up again", () -> acting().size() == 2 && has(PgState.DEGRADED) && has(PgState.ACTIVE));
        simulation.runFor(Duration.ofSeconds(10));
        current.crash();
        await("the other is left", () -> acting().equals(List.of(behind.id())) && has(PgState.ACTIVE));
        command("{\"prefix\":\"osd unset\",\"key\":\"norecover\"}");
        await("it is known that objects are unfound", () -> has(PgState.RECOVERY_UNFOUND));
    }

    private List<Integer> acting() {
        return cluster.osdMap().pgToUpActing(pg).acting();
    }

    private boolean has(long bit) {
        PgStats stats = cluster.pgMap().pgStats().get(pg);
        return stats != null && stats.mapping().acting().equals(acting()) && (stats.state() & bit) != 0;
    }

    private void command(String json) {
        await(client.monCommand(json)).orThrow();
    }

    private void write(String object, String data) {
        await(io.writeFull(Bytes.of(object), Bytes.of(data)));
    }

    private CompletableFuture<String> read(String object) {
        return io.read(Bytes.of(object), 0, 0).thenApply(Bytes::utf8);
    }

    private void assertNotThere(CompletableFuture<String> reading) {
        assertThatThrownBy(() -> await(reading)).hasMessageStartingWith("ENOENT");
    }

    private CommandHandlerResult ask(String command, String more) {
        CommandHandlerResult[] outcome = new CommandHandlerResult[1];
        String json = "{\"prefix\":\"" + command + "\",\"pgid\":\"" + pg + "\"" + more + "}";
        asked.host()
                .execute(() -> outcome[0] = asked.daemon()
                        .commandTable()
                        .run(CommandInvocation.parse(List.of(json), Bytes.EMPTY, CommandInvocation.Caller.NOBODY)));
        await(command + " is answered", () -> outcome[0] != null);
        return Objects.requireNonNull(outcome[0]);
    }

    @Test
    void theObjectsAreListedAsByUpstream() {
        String list = ask("list_unfound", ",\"format\":\"json\"").output().utf8();
        assertThat(list).startsWith("{\"num_missing\":2,\"num_unfound\":2,\"objects\":[{\"oid\":{\"oid\":\"o");
        assertThat(list)
                .contains(
                        "\"state\":\"NotRecovering\",\"available_might_have_unfound\":true,\"might_have_unfound\":[{\"osd\":\""
                                + current.id() + "\",\"status\":\"osd is down\"}],\"more\":false}");
        assertThat(ask("list_unfound", ",\"offset\":\"xx\"").text()).isEqualTo("error parsing offset: bad json");
        String first =
                "{\\\"oid\\\":\\\"o1\\\",\\\"key\\\":\\\"\\\",\\\"snapid\\\":-2,\\\"hash\\\":0,\\\"max\\\":0,\\\"pool\\\":"
                        + pg.pool() + ",\\\"namespace\\\":\\\"\\\"}";
        assertThat(ask("list_unfound", ",\"format\":\"json\",\"offset\":\"" + first + "\"")
                        .output()
                        .utf8())
                .startsWith("{\"offset\":{\"oid\":\"o1\",");
    }

    @Test
    void readsWaitForAnOsdThatMayHaveTheObjects() {
        CompletableFuture<String> reading = read("o1");
        simulation.runFor(Duration.ofSeconds(20));
        assertThat(reading).isNotDone();
        CommandHandlerResult early = ask("mark_unfound_lost", ",\"mulcmd\":\"revert\"");
        assertThat(early.text())
                .isEqualTo("pg has 2 unfound objects but we haven't probed all sources, not marking lost");
        current.restart();
        assertThat(await(reading)).isEqualTo("two");
        await("it is clean", cluster::isClean);
        asked = current; // This OSD is the primary again.
        assertThat(ask("mark_unfound_lost", ",\"mulcmd\":\"revert\"").text()).isEqualTo("pg has no unfound objects");
    }

    @ParameterizedTest
    @ValueSource(strings = {"revert", "delete"})
    void objectsMarkedAsLostAreRevertedOrDeleted(String how) {
        boolean reverts = how.equals("revert");
        CompletableFuture<String> waiting = read("o1");
        command("{\"prefix\":\"osd lost\",\"id\":" + current.id() + ",\"yes_i_really_mean_it\":true}");
        simulation.runFor(Duration.ofSeconds(5));
        CommandHandlerResult marked = ask("mark_unfound_lost", ",\"mulcmd\":\"" + how + "\"");
        assertThat(marked.result()).isZero();
        if (reverts) {
            assertThat(await(waiting)).isEqualTo("one");
        } else {
            assertNotThere(waiting);
        }
        assertNotThere(read("o4"));
        assertThat(await(read("o2"))).isEqualTo("one");
        write("o4", "three");
        await("nothing is unfound", () -> !has(PgState.RECOVERY_UNFOUND));
        current.restart();
        await("it is clean", cluster::isClean);
        if (reverts) {
            assertThat(await(read("o1"))).isEqualTo("one");
        } else {
            assertNotThere(read("o1"));
        }
        assertThat(await(read("o4"))).isEqualTo("three");
        simulation.runFor(Duration.ofSeconds(10));
        ReplicaComparison.compare(cluster);
    }
}
