package io.spirula.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.command.Json;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.types.EVersion;
import io.spirula.common.types.Errno;
import io.spirula.common.types.ObjectId;
import io.spirula.common.types.PgId;
import io.spirula.it.support.Tier;
import io.spirula.librados.AsyncIoCtx;
import io.spirula.librados.AsyncRados;
import io.spirula.librados.IoCtx;
import io.spirula.librados.Rados;
import io.spirula.librados.RadosException;
import io.spirula.librados.WriteOperation;
import io.spirula.osd.pg.PlacementGroup;
import io.spirula.osd.store.CollectionId;
import io.spirula.osd.store.memory.MemoryStore;
import io.spirula.simulator.check.ReplicaComparison;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests which shards of an erasure-coded PG take part in a write, and that it survives their failures. */
@Tag(Tier.CI)
class ShardWritesTest extends ClusterScenario {
    private static final Bytes OBJECT = Bytes.of("o");
    private static final int UNIT = 4096;
    /** A time after which the members have forgotten how to undo the writes. */
    private static final Duration SETTLED = Duration.ofSeconds(5);

    private final SimCluster cluster = new SimCluster(simulation, 6, new TreeMap<>());
    private final CompletableFuture<Rados> connected =
            cluster.clientWithoutTimeouts(new SimHost(simulation, "client")).connectAsync();
    private final byte[] expected = new byte[8 * UNIT];
    private final SplittableRandom random = new SplittableRandom(7);
    private final List<SimOsd> members = new ArrayList<>();

    @SuppressWarnings("NullAway.Init") // create sets it
    private AsyncIoCtx io;

    ShardWritesTest() {
        super(7);
    }

    @Override
    SimCluster cluster() {
        return cluster;
    }

    /** Creates a pool with one placement group that serves with any k members, and the object. */
    private void create(int dataShards, int codingShards) {
        await("it is clean", cluster::isClean);
        AsyncRados client = await(connected).async();
        for (String command : List.of(
                "{'prefix':'osd erasure-code-profile set','name':'p','profile':['k=" + dataShards + "','m="
                        + codingShards + "','crush-failure-domain=osd']}",
                "{'prefix':'osd pool create','pool':'e','pg_num':1,'pool_type':'erasure','erasure_code_profile':'p'}",
                "{'prefix':'osd pool set','pool':'e','var':'allow_ec_overwrites','val':'true'}",
                "{'prefix':'osd pool set','pool':'e','var':'min_size','val':'" + dataShards + "'}",
                "{'prefix':'osd set','key':'noout'}")) {
            await(client.monCommand(command.replace('\'', '"'))).orThrow();
        }
        IoCtx pool = await(client.ioCtx("e"));
        io = pool.async();
        simulation.runFor(SETTLED);
        await("the pool is clean", cluster::isClean);
        cluster.osdMap()
                .pgToUpActing(new PgId(pool.poolId(), 0))
                .acting()
                .forEach(osd -> members.add(cluster.osds().get(osd)));
        random.nextBytes(expected);
        await(io.writeFull(OBJECT, Bytes.copyOf(expected)));
        simulation.runFor(SETTLED);
    }

    /** Overwrites the first unit of a data shard. */
    private CompletableFuture<?> overwrite(int shard) {
        byte[] data = new byte[UNIT];
        random.nextBytes(data);
        System.arraycopy(data, 0, expected, shard * UNIT, UNIT);
        return io.write(OBJECT, (long) shard * UNIT, Bytes.wrap(data));
    }

    private void isReadable() {
        assertThat(await(io.read(OBJECT, 0, expected.length))).isEqualTo(Bytes.wrap(expected));
    }

    private void heals() {
        members.forEach(SimOsd::restart);
        simulation.runFor(Duration.ofSeconds(30));
        await("the pool is clean", cluster::isClean);
        isReadable();
        ReplicaComparison.compare(cluster);
    }

    /** Returns a counter of {@code perf dump} for each member. */
    private List<Long> counters(String name) {
        return members.stream()
                .map(osd -> Json.render(
                                Json.written(out -> osd.daemon().counters().dump("osd", name, out)), "json")
                        .utf8())
                .map(json -> Long.parseLong(json.replaceAll("[^0-9]", "")))
                .toList();
    }

    private List<Long> risen(String name, List<Long> before) {
        List<Long> now = counters(name);
        return IntStream.range(0, now.size())
                .mapToObj(i -> now.get(i) - before.get(i))
                .toList();
    }

    @Test
    void aSmallOverwriteWritesOneDataShardAndTheCodingShards() {
        create(4, 2);
        List<Long> writes = counters("subop_w");
        List<Long> bytes = counters("subop_w_in_bytes");
        await(overwrite(2));
        isReadable();
        simulation.runFor(SETTLED);
        assertThat(risen("subop_w", writes)).containsExactly(0L, 0L, 1L, 0L, 1L, 1L);
        assertThat(risen("subop_w_in_bytes", bytes)).containsExactly(0L, 0L, 4096L, 0L, 4096L, 4096L);
        ReplicaComparison.compare(cluster);
    }

    /** Returns a vector of short writes, each of which changes two stripes of its own. */
    private static WriteOperation scattered(int writes) {
        WriteOperation all = new WriteOperation();
        for (long i = 1; i <= writes; i++) {
            all.write(i * 4 * UNIT - 1, Bytes.of("ab"));
        }
        return all;
    }

    @Test
    void aRequestChangesOnlySoManyStripesInPart() {
        create(2, 2);
        await(io.operate(Bytes.of("few"), scattered(100)));
        CompletableFuture<Integer> errno = io.operate(OBJECT, scattered(4096))
                .handle((_, failure) ->
                        failure == null ? 0 : RadosException.of(failure).errno());
        assertThat(await(errno)).isEqualTo(Errno.EMSGSIZE);
        await(overwrite(1));
        isReadable();
    }

    @Test
    void aLimitedNumberOfOverwritesDoesNotWaitForAMemberThatTheyDoNotChange() {
        create(4, 2);
        members.get(3).host().stall(Duration.ofSeconds(3));
        int written = 0;
        while (written < 100 && simulation.runUntil(overwrite(1)::isDone, Duration.ofSeconds(1))) {
            written++;
        }
        assertThat(written).isEqualTo(32);
        heals();
    }

    /** The overwrite reaches the members 0, 2, 4 and 5. Member 1, which it skips, is the next primary. */
    @ParameterizedTest
    @CsvSource({"0, 2", "0, 4", "4, 5", "1, 3"})
    void anAcknowledgedOverwriteSurvivesTheLossOfAnyTwoDisks(int one, int other) {
        create(4, 2);
        await(overwrite(2));
        members.forEach(SimOsd::crash);
        members.get(one).replaceDisk();
        members.get(other).replaceDisk();
        members.stream()
                .filter(osd -> osd != members.get(one) && osd != members.get(other))
                .forEach(SimOsd::restart);
        isReadable();
        heals();
    }

    @Test
    void aStaleShardThatPeeringFindsIsReplacedAfterTheNextWriteOfItsPg() {
        create(4, 2);
        SimOsd skipped = members.get(3);
        MemoryStore.DiskImage earlier = skipped.contents().image();
        await(io.setXattr(OBJECT, "a", Bytes.of("b")));
        simulation.runFor(SETTLED);
        PlacementGroup pg = skipped.daemon().pgs().byId().values().stream()
                .filter(group -> !group.members().isReplicated())
                .findFirst()
                .orElseThrow();
        ObjectId object = pg.members().log().after(EVersion.ZERO).getLast().object();
        await(overwrite(2));
        members.forEach(SimOsd::crash);
        assertThat(skipped.contents()
                        .loseWrites(CollectionId.of(pg.id()), object, earlier, MemoryStore.LostWriteScope.ALL))
                .isTrue();
        members.forEach(SimOsd::restart);
        await(io.writeFull(Bytes.of("other"), OBJECT));
        simulation.runFor(Duration.ofSeconds(30));
        ReplicaComparison.compare(cluster);
    }

    @Test
    void aPgWaitsIfOnlyAMemberThatIsDownCanKnowOfAnOverwrite() {
        create(2, 1);
        await(overwrite(0));
        members.get(0).crash();
        members.get(0).replaceDisk();
        members.get(2).crash();
        members.get(0).restart();
        simulation.runFor(Duration.ofMinutes(2));
        heals();
    }

    @ParameterizedTest
    @CsvSource({"2, 1, 0, false", "2, 1, 1, false", "4, 2, 1, true"})
    void settledWritesSurviveADiskThatHasGoneBack(int dataShards, int codingShards, int old, boolean isOneDown) {
        create(dataShards, codingShards);
        MemoryStore.DiskImage backup = members.get(old).contents().image();
        await(overwrite(old));
        simulation.runFor(SETTLED);
        members.forEach(SimOsd::crash);
        members.get(old).contents().restore(backup);
        members.subList(0, members.size() - (isOneDown ? 1 : 0)).forEach(SimOsd::restart);
        isReadable();
        heals();
    }
}
