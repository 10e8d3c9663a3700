package io.spirula.common.daemon;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CrashDirectoryTest {
    private static final ProcessRecord.OomKillCount BEFORE = new ProcessRecord.OomKillCount("boot", 3);
    private static final ProcessRecord.OomKillCount AFTER = new ProcessRecord.OomKillCount("boot", 4);

    @TempDir
    Path root;

    private ProcessRecord process(String name) {
        return new ProcessRecord(
                Map.of("entity_name", name),
                Instant.EPOCH.plusSeconds(10),
                List.of(root.resolve("hs_err")),
                root.resolve("exit"),
                BEFORE);
    }

    private CrashDirectory directoryOf(String name) {
        return new CrashDirectory(root, "cluster", process(name));
    }

    /** Leaves the record of a process that has ended without deleting it. */
    private void killed(String name) throws IOException {
        Files.write(root.resolve("cluster.killed.running"), process(name).toBytes());
    }

    private List<String> collected(CrashDirectory directory, ProcessRecord.OomKillCount now) throws IOException {
        directory.collect(now);
        List<String> reports = new ArrayList<>();
        for (Path file : directory.reports()) {
            reports.add(Files.readString(file));
        }
        return reports;
    }

    @Test
    void anExceptionIsReportedWithTheFramesOfItsCause() throws IOException {
        CrashDirectory directory = directoryOf("mon.a");
        Throwable error = new IllegalStateException("outer", new ArithmeticException("inner"));
        directory.save("mgr.a", CrashReport.of(Instant.EPOCH, error));
        assertThat(collected(directory, BEFORE))
                .singleElement()
                .asString()
                .contains("\"crash_id\":\"1970-01-01T00:00:00.000000Z_", "\"entity_name\":\"mgr.a\"", "outer", "inner")
                .contains("CrashDirectoryTest.anExceptionIsReportedWithTheFramesOfItsCause)");
    }

    @Test
    void aNeighborReportsACrashOfTheJvmOnceAndWithoutItsEnvironment() throws IOException {
        killed("osd.0");
        Files.writeString(root.resolve("hs_err"), """
            #
            #  SIGSEGV (0xb) at pc=0x1, pid=7, tid=8
            # JRE version: 25

            Native frames: (J=compiled Java code)
            C  [librocksdbjni.so+0x10]
            C  [librocksdbjni.so+0x20]  Java_org_rocksdb_RocksDB_get+0x4
            J 812 c2 org.rocksdb.RocksDB.get([B)[B (15 bytes) @ 0x00007f01 [0x00007f00+0x00000001]
            j  java.lang.Thread.run()V+19 java.base@25

            Environment Variables:
            KEY=secret
            """);
        CrashDirectory neighbor = directoryOf("osd.1");
        neighbor.collect(BEFORE);
        assertThat(collected(neighbor, AFTER))
                .singleElement()
                .asString()
                .contains("osd.0", "SIGSEGV")
                .contains(
                        "(librocksdbjni.so+0x10) [librocksdbjni.so+0x10]",
                        "(Java_org_rocksdb_RocksDB_get+0x4) [librocksdbjni.so+0x20]",
                        "(org.rocksdb.RocksDB.get) [java]",
                        "(java.lang.Thread.run) [java]")
                .doesNotContain("secret");
        assertThat(root).isDirectoryContaining("glob:**.log");
    }

    @ParameterizedTest
    @CsvSource({"boot, 4, 1", "boot, 3, 0", "another boot, 4, 0"})
    void aKillIsACrashOnlyIfTheOomKillerWasActive(String boot, long kills, int reports) throws IOException {
        killed("osd.0");
        Files.setLastModifiedTime(Files.createFile(root.resolve("hs_err")), FileTime.from(Instant.EPOCH));
        assertThat(collected(directoryOf("osd.0"), new ProcessRecord.OomKillCount(boot, kills)))
                .hasSize(reports);
        assertThat(root).isDirectoryNotContaining("glob:**.running");
    }

    @Test
    void aNeighborWaitsForTheSignalThatSystemdRecords() throws IOException {
        killed("osd.0");
        CrashDirectory neighbor = directoryOf("osd.1");
        assertThat(collected(neighbor, BEFORE)).isEmpty();
        Files.writeString(root.resolve("exit"), "core-dump ABRT\n");
        assertThat(collected(neighbor, BEFORE)).singleElement().asString().contains("core-dump ABRT");
    }

    @Test
    void aDaemonThatRunsOrHasEndedInOrderIsNotReported() throws IOException {
        CrashDirectory running = directoryOf("osd.0");
        running.markRunning(BEFORE);
        assertThat(collected(directoryOf("osd.1"), AFTER)).isEmpty();
        running.markRunning(AFTER);
        running.markEnded();
        assertThat(root).isEmptyDirectory();
    }

    @Test
    void filesOfOtherClustersStayAndAnIncompleteRecordIsDeleted() throws IOException {
        killed("osd.0");
        Files.createFile(root.resolve("other.empty.running"));
        assertThat(collected(new CrashDirectory(root, "other", process("osd.0")), AFTER))
                .isEmpty();
        assertThat(root.toFile().list()).containsExactly("cluster.killed.running");
    }

    @Test
    void onlyTheNewestReportsAreKept() throws IOException {
        CrashDirectory directory = directoryOf("osd.0");
        for (int i = 0; i <= CrashDirectory.FILES_MAX; i++) {
            directory.save("osd.0", new CrashReport(Instant.ofEpochSecond(i), "crash " + i + ".", List.of()));
        }
        assertThat(collected(directory, BEFORE))
                .hasSize(CrashDirectory.FILES_MAX)
                .noneMatch(r -> r.contains("crash 0."));
    }
}
