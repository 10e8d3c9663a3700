package io.spirula.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.encoding.Bytes;
import io.spirula.librados.CommandResult;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests a PG whose newest write is only on the disk of an OSD that is down. */
class ReplacedDiskTest extends ErasureScenario {
    private static final Bytes OLD = Bytes.of("old");
    private static final Bytes NEW = Bytes.of("new");

    /** Returns the OSD with the only copy. */
    private SimOsd stopTheOnlyCopy(int writes) {
        startReplicated(3);
        command(MonCommandJson.json("osd pool set", "pool", "e", "var", "min_size", "val", "1"));
        await(io.writeFull(OBJECT, OLD));
        SimOsd only = osd(0);
        List<SimOsd> others = List.of(osd(1), osd(2));
        assertThat(okToReplace(only).code()).isZero();
        others.forEach(SimOsd::crash);
        for (int i = 0; i < writes; i++) {
            await(io.writeFull(OBJECT, NEW));
        }
        assertThat(okToReplace(only).status()).contains(pg + " has no other complete copy");
        assertThat(okToReplace(others.getFirst()).code()).isZero();
        only.crash();
        others.forEach(SimOsd::restart);
        assertThat(okToReplace(only).status()).contains(pg + " is down");
        return only;
    }

    private CommandResult ask(String prefix, Object... arguments) {
        simulation.runFor(Duration.ofSeconds(40));
        return await(client.mgrCommand(MonCommandJson.json(prefix, arguments), Bytes.EMPTY));
    }

    private CommandResult okToReplace(SimOsd osd) {
        return ask("osd ok-to-replace", "ids", List.of(Integer.toString(osd.id())));
    }

    private void declareLost(SimOsd osd) {
        command(MonCommandJson.json("osd lost", "id", osd.id(), "yes_i_really_mean_it", true));
    }

    private void remove(SimOsd osd) {
        command(MonCommandJson.json("osd rm", "ids", List.of(Integer.toString(osd.id()))));
    }

    @ParameterizedTest
    @CsvSource({"false, true", "true, true", "true, false"})
    void onlyOsdLostGivesTheWriteUp(boolean isRemoved, boolean getsNewDisk) {
        SimOsd only = stopTheOnlyCopy(1);
        if (isRemoved) {
            remove(only);
        }
        if (getsNewDisk) {
            only.replaceDisk();
            for (int start = 0; start < 2; start++) {
                only.crash();
                only.restart();
                await("the OSD is up", only::isActive);
            }
        }
        assertThat(ask("pg explain", "pgid", pg).output().utf8())
                .contains("former disks", "'ceph osd lost " + only.id());
        declareLost(only);
        assertThat(await(io.read(OBJECT, 0, 0))).isEqualTo(OLD);
    }

    @Test
    void aNumberThatIsRemovedTwiceStillWaitsForItsFirstDisk() {
        SimOsd only = stopTheOnlyCopy(1);
        for (int disk = 0; disk < 2; disk++) {
            only.crash();
            await("the OSD is down", () -> !cluster.osdMap().isUp(only.id()));
            remove(only);
            only.replaceDisk();
            only.restart();
            await("the OSD is up", only::isActive);
        }

        assertThat(ask("pg explain", "pgid", pg).output().utf8()).contains("'ceph osd lost " + only.id());
    }

    /** Afterwards only one shard has the write. With m=3, two others suffice to read the data before it. */
    @ParameterizedTest
    @CsvSource({"3, 0", "3, 1", "2, 0", "2, 1"})
    void replacedShardsDoNotUndoAWrite(int m, int firstReplaced) {
        start(2 + m, "k=2 m=" + m, false);
        await(io.writeFull(OBJECT, OLD));
        List<SimOsd> stale = IntStream.range(3, 2 + m).mapToObj(this::osd).toList();
        List<SimOsd> stopped = List.of(osd(firstReplaced), osd(firstReplaced + 1));
        stale.forEach(SimOsd::crash);
        await(io.writeFull(OBJECT, NEW));
        stopped.forEach(SimOsd::crash);
        stale.forEach(SimOsd::restart);
        assertThat(okToReplace(stopped.getFirst()).status()).contains(pg + " is down");

        stopped.forEach(SimOsd::replaceDisk);
        stopped.forEach(SimOsd::restart);
        CompletableFuture<Bytes> read = io.read(OBJECT, 0, 0);
        simulation.runFor(Duration.ofSeconds(60));

        assertThat(read).isNotDone();
    }

    @Test
    void aRemovedOsdReturnsWithTheWrite() {
        SimOsd only = stopTheOnlyCopy(1);
        remove(only);
        simulation.runFor(Duration.ofSeconds(30));
        only.restart();
        assertThat(await(io.read(OBJECT, 0, 0))).isEqualTo(NEW);
    }

    @Test
    void theLossOfOneOsdDoesNotGiveUpTheWritesOfAnother() {
        startReplicated(3);
        command(MonCommandJson.json("osd pool set", "pool", "e", "var", "min_size", "val", "1"));
        await(io.writeFull(OBJECT, OLD));
        SimOsd dead = osd(0);
        SimOsd stopped = osd(1);
        SimOsd stale = osd(2);
        stale.crash();
        await(io.writeFull(OBJECT, NEW));
        dead.crash();
        stopped.crash();
        stale.restart();
        assertThat(okToReplace(dead).status()).contains(pg + " is down");
        declareLost(dead);
        assertThat(okToReplace(stopped).status()).contains(pg + " is down");
        stopped.restart();
        assertThat(await(io.read(OBJECT, 0, 0))).isEqualTo(NEW);
    }

    @Test
    void aLostOsdReturnsWithALogThatBeginsAfterTheOthersEnd() {
        options.put("osd_min_pg_log_entries", "1");
        options.put("osd_max_pg_log_entries", "2");
        options.put("osd_pg_log_trim_min", "1");
        SimOsd only = stopTheOnlyCopy(20);
        declareLost(only);
        assertThat(await(io.read(OBJECT, 0, 0))).isEqualTo(OLD);
        only.restart();
        simulation.runFor(Duration.ofSeconds(60));
        assertThat(osd(0)).isSameAs(only);
        assertThat(await(io.read(OBJECT, 0, 0))).isEqualTo(OLD);
    }

    @Test
    void aForcedDestructionNamesThePg() {
        SimOsd only = stopTheOnlyCopy(1);
        assertThat(ask("osd destroy", "id", only.id()).status()).contains(pg + " is down", "Keep the disks");
        assertThat(ask("osd destroy", "id", only.id(), "force", true).status())
                .contains("Do not erase", pg + " is down");
        declareLost(only);
        assertThat(okToReplace(only).code()).isZero();
    }
}
