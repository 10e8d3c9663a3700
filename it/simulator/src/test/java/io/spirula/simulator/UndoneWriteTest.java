package io.spirula.simulator;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.types.ObjectId;
import io.spirula.it.support.Tier;
import io.spirula.librados.AsyncIoCtx;
import io.spirula.osd.store.CollectionId;
import io.spirula.osd.store.memory.MemoryStore;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests a disk that loses the change that undid a divergent write. Its copy is then newer than the current ones. */
class UndoneWriteTest extends ErasureScenario {
    private static final Bytes ACKNOWLEDGED = Bytes.of("the acknowledged data");
    private static final Bytes DIVERGENT = Bytes.of("data that reached only the primary");

    private void create(boolean isErasureCoded, boolean hasShortLog) {
        if (hasShortLog) {
            options.putAll(
                    Map.of("osd min pg log entries", "2", "osd max pg log entries", "2", "osd pg log trim min", "1"));
        }
        if (isErasureCoded) {
            start(4, "k=2 m=2 stripe_unit=32", true);
        } else {
            startReplicated(3);
        }
        await(io.writeFull(OBJECT, ACKNOWLEDGED));
    }

    /** Leaves a write on the primary alone, stops that OSD and the client, and returns the OSD's disk. */
    private MemoryStore.DiskImage diverge(SimOsd primary) {
        SimHost host = new SimHost(simulation, "writer");
        AsyncIoCtx writer = await(
                        await(cluster.client(host).connectAsync()).async().ioCtx("e"))
                .async();
        await(writer.read(OBJECT, 0, 0));
        cluster.osds().stream()
                .filter(other -> other != primary)
                .forEach(other -> cluster.network().cut(primary.host(), other.host()));
        var _ = writer.writeFull(OBJECT, DIVERGENT);
        simulation.runFor(Duration.ofSeconds(2));
        host.crash();
        primary.crash();
        simulation.runFor(Duration.ofSeconds(60));
        cluster.network().heal();
        await("it is down", () -> !cluster.osdMap().isUp(primary.id()));
        return primary.contents().image();
    }

    private void writeOthers(int count) {
        for (int i = 0; i < count; i++) {
            await(io.writeFull(Bytes.of("other"), Bytes.of("trims a short log")));
        }
    }

    private void awaitClean() {
        simulation.runFor(Duration.ofSeconds(30));
        await("it is clean", cluster::isClean);
    }

    private void assertIsRepaired(SimOsd osd, CollectionId collection, ObjectId object, MemoryStore.DiskImage image) {
        assertThat(osd.changeOffline(
                        disk -> disk.loseWrites(collection, object, image, MemoryStore.LostWriteScope.ALL)))
                .isTrue();
        awaitClean();
        assertThat(await(io.read(OBJECT, 0, 0))).isEqualTo(ACKNOWLEDGED);
        await("the copy is replaced", this::isWhole);
    }

    /** With a short log, many writes during the OSD's absence make it a backfill target. */
    @ParameterizedTest
    @CsvSource({
        "false, false, 1", "false, true, 1", "false, true, 50",
        "true, false, 1", "true, true, 1", "true, true, 50"
    })
    @Tag(Tier.CI)
    void theWriteDoesNotReturn(boolean isErasureCoded, boolean hasShortLog, int writesMeanwhile) {
        create(isErasureCoded, hasShortLog);
        SimOsd osd = osd(0);
        CollectionId collection = collection(0);
        ObjectId object = object();
        MemoryStore.DiskImage divergent = diverge(osd);
        writeOthers(writesMeanwhile);
        osd.restart();
        awaitClean();
        writeOthers(20);
        assertIsRepaired(osd, collection, object, divergent);
    }

    @Test
    void theWriteDoesNotReturnAfterTheRemovalOfItsPg() {
        create(false, false);
        SimOsd osd = osd(0);
        CollectionId collection = collection(0);
        ObjectId object = object();
        MemoryStore.DiskImage divergent = diverge(osd);
        writeOthers(1);
        command("{\"prefix\":\"osd pool set\",\"pool\":\"e\",\"var\":\"size\",\"val\":\"2\"}");
        command("{\"prefix\":\"osd out\",\"ids\":[\"" + osd.id() + "\"]}");
        osd.restart();
        awaitClean();
        await("the stray is removed", () -> osd.daemon().pgs().byId().isEmpty());
        command("{\"prefix\":\"osd in\",\"ids\":[\"" + osd.id() + "\"]}");
        command("{\"prefix\":\"osd pool set\",\"pool\":\"e\",\"var\":\"size\",\"val\":\"3\"}");
        awaitClean();
        assertIsRepaired(osd, collection, object, divergent);
    }

    @Test
    void theWriteDoesNotReturnAfterASplitAndAMerge() {
        create(false, false);
        SimOsd osd = osd(0);
        CollectionId collection = collection(0);
        ObjectId object = object();
        MemoryStore.DiskImage divergent = diverge(osd);
        writeOthers(1);
        osd.restart();
        awaitClean();
        for (int pgs : new int[] {8, 1}) {
            command("{\"prefix\":\"osd pool set\",\"pool\":\"e\",\"var\":\"pg_num\",\"val\":\"" + pgs + "\"}");
            await(
                    "pg_num is reached",
                    () -> requireNonNull(cluster.osdMap().pool(pg.pool())).pgNum() == pgs);
            awaitClean();
        }
        assertIsRepaired(osd, collection, object, divergent);
    }
}
