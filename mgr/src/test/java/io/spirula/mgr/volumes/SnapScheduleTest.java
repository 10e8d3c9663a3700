package io.spirula.mgr.volumes;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.command.CommandException;
import io.spirula.common.command.Json;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.message.mgr.MgrCommand;
import io.spirula.common.message.mgr.MgrCommandReply;
import io.spirula.common.message.mon.MonCommandAck;
import io.spirula.common.types.EntityName;
import io.spirula.common.types.Errno;
import io.spirula.it.support.Tier;
import io.spirula.mgr.daemon.ModuleClientFactories;
import io.spirula.mgr.daemon.TestManager;
import io.spirula.mon.daemon.FakeConnection;
import io.spirula.mon.daemon.MetadataServersFixture;
import io.spirula.mon.daemon.TestMonitor;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests {@code fs snap-schedule} with a virtual clock, which begins on 2 January 2026 at 03:04:05. */
@Tag(Tier.CI)
class SnapScheduleTest extends MetadataServersFixture<TestManager> {
    private static final String DAY = "scheduled-2026-01-02-";

    private final OneDirectory directory = new OneDirectory();
    private final ModuleClientFactories clients = new ModuleClientFactories(null, (config, clock) -> directory);

    /** A file system with the directory /d, which has room for five snapshots. */
    private static final class OneDirectory extends VolumesTest.OneSubvolume implements SnapshotDirectory {
        final SortedMap<String, Boolean> snapshots = new TreeMap<>();
        boolean losesAnswers;

        @Override
        public <T> CompletableFuture<T> withSnapshots(Volume volume, String path, Function<SnapshotDirectory, T> work) {
            return !path.equals("/d")
                    ? super.withSnapshots(volume, path, work)
                    : CompletableFuture.completedFuture(this)
                            .thenApply(work)
                            .thenCompose(result -> losesAnswers
                                    ? new CompletableFuture<>()
                                    : CompletableFuture.completedFuture(result));
        }

        @Override
        public SortedMap<String, Boolean> list() {
            return new TreeMap<>(snapshots);
        }

        @Override
        public void create(String name) {
            if (snapshots.size() >= 5 || snapshots.putIfAbsent(name, true) != null) {
                throw new CommandException(snapshots.size() >= 5 ? Errno.EMLINK : Errno.EEXIST, "refused");
            }
        }

        @Override
        public boolean remove(String name) {
            return snapshots.remove(name) != null;
        }
    }

    SnapScheduleTest() {
        super(new TestManager());
        mon = new TestManager(clients);
    }

    @BeforeEach
    void enable() {
        run("config set", "who", "mon", "name", "mds_beacon_grace", "value", "6000");
        run("config set", "who", "mds", "name", "mds_max_snaps_per_dir", "value", "5");
        run("config set", "who", "mgr", "name", "mgr/snap_schedule/allow_m_granularity", "value", "true");
        run("mgr module enable", "module", "snap_schedule");
        active("m");
    }

    /** Returns the JSON of a command with the form {@code verb,name=value,...}. */
    private static String command(String text) {
        String[] words = text.split(",", 2);
        return json("fs snap-schedule " + words[0], words[1].split("[,=]", -1));
    }

    private String schedule(String text) {
        MonCommandAck ack = mon.command(command(text));
        assertThat(ack.result()).as(ack.text()).isZero();
        return ack.output().utf8();
    }

    private void passMinutes(int minutes) {
        mon.pass(Duration.ofMinutes(minutes));
    }

    private String health() {
        return run("health", "detail", "detail");
    }

    @Test
    void schedulesShareASnapshotAndTheRetentionSparesAllOthers() {
        directory.snapshots.put(DAY + "01_00_00_UTC", false);
        directory.snapshots.put("renamed", true);
        assertThat(schedule("add,path=/d/,snap_schedule=1m")).isEqualTo("Schedule set for path /d\n");
        schedule("add,path=/d,snap_schedule=2m");
        schedule("retention add,path=/d,retention_spec_or_period=n,retention_count=2");

        passMinutes(4);

        assertThat(directory.snapshots)
                .containsOnlyKeys(DAY + "01_00_00_UTC", "renamed", DAY + "03_07_00_UTC", DAY + "03_08_00_UTC");
        assertThat(schedule("status,path=/d,format=json"))
                .startsWith("[{\"fs\":\"a\",\"subvol\":null,\"group\":null,\"path\":\"/d\"")
                .contains("\"retention\":{\"n\":2}", "\"first\":\"2026-01-02T03:05:00\"")
                .contains("\"created_count\":4,\"pruned_count\":2", "\"created_count\":2,");
        assertThat(schedule("list,path=/d")).isEqualTo("/d 1m 2n\n/d 2m 2n\n");
        assertThat(schedule("list,path=/d,format=json"))
                .isEqualTo("{\"path\":\"/d\",\"schedule\":[\"1m\",\"2m\"],\"retention\":[{\"n\":2},{\"n\":2}]}");
    }

    @Test
    void withoutARetentionTheOldestSnapshotsMakeRoomBesideThoseTakenByHand() {
        directory.snapshots.put("by hand", false);
        directory.snapshots.put("scheduled-2099-01-01-00_00_00_UTC", true);
        schedule("add,path=/d,snap_schedule=1m");
        passMinutes(4);
        directory.snapshots.put("fills the directory", false);
        passMinutes(1);
        assertThat(directory.snapshots).hasSize(4).containsKeys("by hand", DAY + "03_09_00_UTC");
    }

    @Test
    void aStartInTheFutureIsAwaitedAndADeactivatedScheduleOwesNothing() {
        schedule("add,path=/d,snap_schedule=2m,start=2026-01-02T04:07:00+01:00");
        passMinutes(3);
        schedule("deactivate,path=/d");
        passMinutes(2);
        schedule("activate,path=/d,repeat=2m,start=2026-01-02T03:07:00");
        passMinutes(2);
        schedule("remove,path=/d");
        passMinutes(2);
        assertThat(directory.snapshots).containsOnlyKeys(DAY + "03_07_00_UTC", DAY + "03_11_00_UTC");
        assertThat(run("config-key ls")).doesNotContain("mgr/snap_schedule/1");
    }

    @Test
    void theNextManagerDoesNotRepeatASnapshotThatWasNotRecorded() {
        schedule("add,path=/d,snap_schedule=5m");
        directory.losesAnswers = true;
        passMinutes(3);
        directory.losesAnswers = false;
        assertThat(schedule("status,path=/d")).contains("\"created_count\":0");

        mon = new TestManager(mon.store, clients);
        passMinutes(4);

        assertThat(directory.snapshots).containsOnlyKeys(DAY + "03_05_00_UTC");
        assertThat(schedule("status,path=/d")).contains("\"created_count\":1");
    }

    @Test
    void aMissedSnapshotIsTakenOnceUnderItsRealTime() {
        schedule("add,path=/d,snap_schedule=3m");
        run("mgr module disable", "module", "snap_schedule");
        passMinutes(6);
        run("mgr module enable", "module", "snap_schedule");
        passMinutes(1);
        assertThat(directory.snapshots).containsOnlyKeys(DAY + "03_10_00_UTC");
    }

    @Test
    void aClockThatWasFarAheadStopsNoSchedule() {
        Instant now = Instant.parse("2026-01-02T03:00:00Z");
        Instant wrong = now.plus(Duration.ofDays(400));
        assertThat(new SnapSchedule("1h", Instant.EPOCH, now, true, wrong, SnapSchedule.History.NONE).due(now))
                .isEqualTo(now);
    }

    @Test
    void schedulesThatKeepFailingShowInHealthAndCostNoSnapshot() {
        schedule("add,path=/a-missing,snap_schedule=1m");
        schedule("add,path=/d,snap_schedule=1m");
        schedule("retention add,path=/d,retention_spec_or_period=4n");
        directory.snapshots.put("x", false);
        directory.snapshots.put("y", false);
        passMinutes(6);
        assertThat(health())
                .contains("SNAP_SCHEDULE_FAILING", "/a-missing in file system a: there is no such", "too many");
        assertThat(directory.snapshots).hasSize(5).containsKey(DAY + "03_05_00_UTC");

        schedule("remove,path=/a-missing");
        directory.snapshots.keySet().removeAll(List.of("x", "y"));
        passMinutes(1);
        assertThat(health()).doesNotContain("SNAP_SCHEDULE_FAILING");
    }

    @Test
    void badInputIsRefusedWithItsReason() {
        run("config rm", "who", "mgr", "name", "mgr/snap_schedule/allow_m_granularity");
        schedule("add,path=/d,snap_schedule=1d");
        """
                add,path=/d,snap_schedule=24h                          | Found existing
                add,path=/d,snap_schedule=0h                           | invalid schedule
                add,path=/d,snap_schedule=1m                           | write M for months
                add,path=/d,snap_schedule=1h,start=2026-02-30          | invalid start time
                add,path=d,snap_schedule=1h                            | begins with /
                add,path=/d,snap_schedule=1h,fs=b                      | no such file system
                add,path=/,snap_schedule=1h,subvol=..                  | invalid name
                remove,path=/d,repeat=1h                               | not found
                retention add,path=/d,retention_spec_or_period=2m      | write M for months
                retention add,path=/d,retention_spec_or_period=3h2d    | leaves room for 4
                retention add,path=/e,retention_spec_or_period=1d      | No schedule found
                retention remove,path=/d,retention_spec_or_period=1d   | is not set
                """.lines()
                .map(line -> line.split(" +\\| ", -1))
                .forEach(row -> assertThat(mon.command(command(row[0])).text()).contains(row[1]));
        assertThat(schedule("list,path=/d")).isEqualTo("/d 1d \n");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            allow r          | allow rw                                             | allow rws path=/d | path=/d/e          | true
            allow r          | allow rw                                             | allow rws path=/d | path=/d/../e       | false
            allow r          | allow rw                                             | allow rws path=/d | path=/d,subvol=s   | false
            allow r          | allow rw                                             | allow rw path=/d  | path=/d            | false
            allow r          | allow rw                                             | allow rws fsname=b | path=/d           | false
            allow r          | allow r                                              | allow *           | path=/d            | false
            allow r fsname=b | allow rw                                             | allow *           | path=/d,fs=a       | false
            allow r fsname=b | allow rw                                             | allow *           | path=/d            | false
            allow r          | allow module snap_schedule with path prefix "/d/" rw | allow *           | path=/d/e          | true
            allow r          | allow module snap_schedule with path prefix "/d/" rw | allow *           | path=/d/../e       | false
            allow r          | allow module snap_schedule with path prefix "/d/" rw | allow *           | path=/d/e,subvol=s | false
            allow r          | allow module snap_schedule with subvol=s rw          | allow *           | path=/,subvol=s    | true
            """)
    void aKeySchedulesOnlyWhatItsCapabilitiesCover(
            String monCaps, String mgrCaps, String mdsCaps, String arguments, boolean isAllowed) {
        Json key = Json.object().put("prefix", "auth add").put("entity", "client.t");
        key.put("caps", List.of("mon", monCaps, "mgr", mgrCaps, "mds", mdsCaps));
        assertThat(mon.command(Json.render(key, "json").utf8()).result()).isZero();
        mon.reactor.settle();
        FakeConnection sender = new FakeConnection(EntityName.client("t"), mgrCaps, 9100);

        mon.toManager(
                sender,
                new MgrCommand(
                        1, TestMonitor.FSID, List.of(command("add,snap_schedule=1h," + arguments)), Bytes.EMPTY));

        assertThat(sender.last(MgrCommandReply.class).result() == 0).isEqualTo(isAllowed);
        assertThat(run("config-key ls").contains("\"mgr/snap_schedule/")).isEqualTo(isAllowed);
    }
}
