package io.spirula.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.DataBufferPool;
import io.spirula.common.message.pg.OsdEcSubOpRead;
import io.spirula.common.message.pg.OsdEcSubOpReadReply;
import io.spirula.it.support.Tier;
import io.spirula.librados.IoCtx;
import io.spirula.osd.store.memory.MemoryStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests which shards the primary reads from other OSDs, and how long it waits for them. */
@Tag(Tier.CI)
class ShardTrafficTest extends ErasureScenario {
    private static final int UNIT = 1024;
    private static final int LARGE_SHARD = 300 * UNIT;

    private final List<Integer> shardsRead = new ArrayList<>();
    private long bytesRead;
    private Bytes content = Bytes.EMPTY;

    private void create(int osds, String profile, int size) {
        start(osds, profile + " stripe_unit=" + UNIT, true);
        content = randomBytes(new Random(1), size);
        await(io.writeFull(OBJECT, content));
        simulation.runFor(Duration.ofSeconds(5));
        cluster.network().observe((from, message) -> {
            if (message instanceof OsdEcSubOpRead read && !read.attributes()) {
                shardsRead.add(read.pg().shard());
            } else if (message instanceof OsdEcSubOpReadReply reply) {
                bytesRead += reply.data().size();
            }
            return true;
        });
    }

    /** The primary has shard 0, which it reads without a message. */
    @ParameterizedTest
    @CsvSource({
        "1024, 1024, [1]", // the difference of one unit
        "2100, 10, [2]",
        "1024, 3072, []", // the rest of the stripe is the first unit
        "0, 3072, [3]",
        "0, 4096, []",
        "9000, 2000, []" // an append replaces nothing
    })
    void aWriteReadsTheFewestShards(int offset, int length, String shards) {
        create(6, "k=4 m=2", 9000);
        await(io.write(OBJECT, offset, randomBytes(new Random(2), length)));
        assertThat(shardsRead).hasToString(shards);
        simulation.runFor(Duration.ofSeconds(5));
        assertThat(isWhole()).isTrue();
    }

    /** The primary's shard is lost, so that all reads are messages. A shard has 4096 bytes. */
    @ParameterizedTest
    @CsvSource({"6, k=4 m=2, 16384", "8, k=4 m=2 l=3 plugin=lrc, 12288", "6, k=4 m=2 plugin=clay, 10240"})
    void recoveryReadsTheMinimumThatTheCodeAllows(int osds, String profile, int bytes) {
        create(osds, profile, 16 * UNIT);
        lose(0);
        assertThat(bytesRead).isEqualTo(bytes);
    }

    @ParameterizedTest
    @CsvSource({"0, 5000", "2, 6300", "5, 4097"})
    void subChunksRestoreAnObjectThatEndsWithinAStripe(int shard, int size) {
        create(6, "k=4 m=2 plugin=clay", size);
        lose(shard);
    }

    private void lose(int shard) {
        store(shard).damage(collection(shard), object(), MemoryStore.DamagedObjectPart.RECORD);
        command("{\"prefix\":\"pg repair\",\"pgid\":\"" + pg + "\"}");
        simulation.runFor(Duration.ofSeconds(30));
        assertThat(repairs).isEmpty();
        assertThat(isWhole()).isTrue();
    }

    /** Reads a unit of shard 1 several times at once, and returns how long that took. */
    private Duration readAtOnce(int count) {
        long start = simulation.nowNanos();
        List<CompletableFuture<Bytes>> reads = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            reads.add(io.read(OBJECT, UNIT, UNIT));
        }
        reads.forEach(read -> assertThat(await(read)).isEqualTo(content.slice(UNIT, UNIT)));
        return Duration.ofNanos(simulation.nowNanos() - start);
    }

    private Duration slowestOf(int times, int atOnce) {
        long slowest = 0;
        for (int i = 0; i < times; i++) {
            slowest = Math.max(slowest, readAtOnce(atOnce).toNanos());
        }
        return Duration.ofNanos(slowest);
    }

    @ParameterizedTest
    @CsvSource({"k=4 m=2", "k=4 m=2 plugin=clay"})
    void readsStayFastWhileAnOsdHangs(String profile) {
        create(6, profile, 4 * UNIT);
        Duration normal = slowestOf(20, 16);
        osd(1).host().stall(Duration.ofSeconds(5));
        assertThat(readAtOnce(16)).isLessThan(normal.multipliedBy(5));
        shardsRead.clear();
        assertThat(slowestOf(20, 16)).isLessThan(normal.multipliedBy(3));
        assertThat(Collections.frequency(shardsRead, 1)).isLessThan(16);

        simulation.runFor(Duration.ofSeconds(6));
        shardsRead.clear();
        readAtOnce(1);
        assertThat(shardsRead).containsExactly(1);
    }

    /** Creates an object with large shards, and returns the pool into whose buffers the primary receives them. */
    private DataBufferPool createWithPooledBuffers() {
        create(6, "k=4 m=2", 4 * LARGE_SHARD);
        DataBufferPool buffers = DataBufferPool.of(8 << 20);
        SimOsd primary = osd(0);
        primary.receiveDataInto(buffers);
        primary.crash();
        primary.restart();
        simulation.runFor(Duration.ofSeconds(30));
        return buffers;
    }

    private static void assertAllAreFree(DataBufferPool buffers) {
        assertThat(buffers.usedBytes()).isZero();
    }

    @Test
    void theBuffersOfAReadWhoseClientHasGoneReturnToTheirPool() {
        DataBufferPool buffers = createWithPooledBuffers();
        SimHost host = new SimHost(simulation, "leaving");
        IoCtx leaving = await(await(cluster.client(host).connectAsync()).async().ioCtx("e"));
        osd(1).host().stall(Duration.ofMillis(50));

        var read = leaving.async().read(OBJECT, 0, content.size());
        await("the primary reads", () -> !shardsRead.isEmpty());
        host.crash();
        simulation.runFor(Duration.ofSeconds(5));

        assertThat(read).isNotDone();
        assertThat(bytesRead).isEqualTo(3 * LARGE_SHARD);
        assertAllAreFree(buffers);
    }

    @Test
    void theBuffersOfShardsThatArriveTooLateReturnToTheirPool() {
        DataBufferPool buffers = createWithPooledBuffers();
        slowestOf(100, 1);

        osd(1).host().stall(Duration.ofSeconds(5));
        assertThat(await(io.read(OBJECT, 0, content.size()))).isEqualTo(content);
        assertThat(shardsRead).contains(4);
        simulation.runFor(Duration.ofSeconds(6));

        assertAllAreFree(buffers);
    }

    @Test
    void aLargeReadMayTakeLongerThanTheSmallOnesBeforeIt() {
        create(3, "k=2 m=1", 4 << 20);
        slowestOf(100, 1);
        shardsRead.clear();

        osd(1).host().stall(Duration.ofMillis(20));
        assertThat(await(io.read(OBJECT, 0, content.size()))).isEqualTo(content);

        assertThat(shardsRead).containsExactly(1);
    }

    @ParameterizedTest
    @CsvSource({"k=4 m=2", "k=4 m=2 plugin=isa", "k=4 m=2 plugin=clay"})
    void aLargeUnalignedRangeIsDecodedInSteps(String profile) {
        create(6, profile, (512 << 10) + UNIT + 77);
        osd(1).host().stall(Duration.ofSeconds(5));
        osd(3).host().stall(Duration.ofSeconds(5));

        assertThat(await(io.read(OBJECT, 33, content.size()))).isEqualTo(content.slice(33, content.size() - 33));
        assertThat(shardsRead).contains(4, 5);
    }

    @Test
    void aReadThatOtherShardsCannotServeWaitsQuietly() {
        create(3, "k=2 m=1", 4 * UNIT);
        slowestOf(100, 1);
        osd(1).host().stall(Duration.ofSeconds(8));
        osd(2).host().stall(Duration.ofSeconds(8));
        long before = simulation.executedEvents();
        assertThat(readAtOnce(4)).isGreaterThan(Duration.ofSeconds(7));
        assertThat(simulation.executedEvents() - before).isLessThan(2000);
    }

    @Test
    void aMemberThatIsOftenLateCausesFewMoreReads() {
        create(6, "k=4 m=2", 4 * UNIT);
        int reads = 3000;
        for (int i = 0; i < reads; i++) {
            if (i % 25 == 24) {
                osd(1).host().stall(Duration.ofMillis(8));
            }
            readAtOnce(1);
            simulation.runFor(Duration.ofMillis(10));
        }
        int savedAtFirst = 20;
        assertThat(shardsRead.size() - reads).isBetween(reads / 40, reads / 18 + savedAtFirst);
    }
}
