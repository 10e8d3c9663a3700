package io.spirula.mon.daemon;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.auth.EntityAuth;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.message.Command;
import io.spirula.common.message.CommandReply;
import io.spirula.common.message.mgr.DaemonHealthMetric;
import io.spirula.common.message.mgr.MgrCommand;
import io.spirula.common.message.mgr.MgrCommandReply;
import io.spirula.common.message.mgr.MgrOpen;
import io.spirula.common.message.mgr.MgrReport;
import io.spirula.common.message.mon.GetPoolStats;
import io.spirula.common.message.mon.KvData;
import io.spirula.common.message.mon.LogAck;
import io.spirula.common.message.mon.LogMessage;
import io.spirula.common.message.mon.MonCommandAck;
import io.spirula.common.message.mon.MonGetOsdMap;
import io.spirula.common.message.mon.MonGetVersion;
import io.spirula.common.message.mon.MonSubscribe;
import io.spirula.common.message.mon.OsdMapMessage;
import io.spirula.common.message.mon.PoolOp;
import io.spirula.common.message.mon.PoolOpReply;
import io.spirula.common.message.mon.Statfs;
import io.spirula.common.message.osd.OsdAlive;
import io.spirula.common.message.pg.OsdPgCreate2;
import io.spirula.common.types.EntityName;
import io.spirula.common.types.Errno;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that monitors and manager refuse requests that the client's capabilities do not permit. */
class MonCapabilitiesTest {
    private final TestMonitor mon = new TestMonitor();
    private int port = 9100;

    private FakeConnection client(String caps) {
        return new FakeConnection(EntityName.client("somebody"), caps, port++);
    }

    private FakeConnection subscribed(String caps, String what) {
        FakeConnection c = client(caps);
        mon.monitor.dispatch(c, new MonSubscribe(Map.of(what, new MonSubscribe.Item(0, false)), ""));
        mon.reactor.settle();
        return c;
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "nonsense"})
    void keysReachNoSubscriberWhoMayNotReadThem(String caps) {
        mon.command("{\"prefix\":\"config-key set\",\"key\":\"secret\",\"val\":\"one\"}");
        for (String what : List.of("kv:", "kv:secret")) {
            FakeConnection c = subscribed(caps, what);
            mon.command("{\"prefix\":\"config-key set\",\"key\":\"secret\",\"val\":\"" + what + "\"}");
            assertThat(c.sent(KvData.class)).isEmpty();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"allow *", "allow service config-key r", "allow profile mgr"})
    void keysReachSubscribersWhoMay(String caps) {
        FakeConnection c = subscribed(caps, "kv:");
        mon.command("{\"prefix\":\"config-key set\",\"key\":\"secret\",\"val\":\"x\"}");
        assertThat(c.sent(KvData.class)).hasSize(2);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "nonsense"})
    void osdMapsReachNobodyWhoMayNotReadThemNeitherNowNorLater(String caps) {
        FakeConnection c = subscribed(caps, "osdmap");
        mon.monitor.dispatch(c, new MonGetOsdMap(0, 1, 1, 1, 1));
        mon.command("{\"prefix\":\"osd pool create\",\"pool\":\"p\"}");
        assertThat(c.sent(OsdMapMessage.class)).isEmpty();
        assertThat(subscribed("allow service osd r", "osdmap").sent(OsdMapMessage.class))
                .isNotEmpty();
    }

    @Test
    void pgsAreCreatedByThoseOnlyWhoMayWrite() {
        mon.bootOsd(0);
        FakeConnection c = new FakeConnection(EntityName.parse("osd.0"), "allow r", 7100);
        mon.monitor.dispatch(c, new MonSubscribe(Map.of("osd_pg_creates", new MonSubscribe.Item(0, false)), ""));
        mon.command("{\"prefix\":\"osd pool create\",\"pool\":\"p\",\"pg_num\":4}");
        assertThat(c.sent(OsdPgCreate2.class)).isEmpty();
    }

    @Test
    void nothingIsAnsweredThatMayNotBeRead() {
        FakeConnection c = client("allow service auth rwx");
        mon.monitor.dispatch(c, new MonGetVersion(1, "osdmap"));
        mon.monitor.dispatch(c, new Statfs(2, 0, TestMonitor.FSID, OptionalLong.empty()));
        mon.monitor.dispatch(c, new GetPoolStats(3, 0, TestMonitor.FSID, List.of()));
        mon.reactor.settle();
        assertThat(c.sent).isEmpty();
    }

    @Test
    void theLogIsWrittenByThoseOnlyWhoMayWriteIt() {
        FakeConnection reader = client("allow r");
        FakeConnection daemon = client("profile osd");
        for (FakeConnection c : List.of(reader, daemon)) {
            mon.monitor.dispatch(c, new LogMessage(0, TestMonitor.FSID, List.of()));
            mon.reactor.pass(Duration.ofSeconds(2));
        }
        assertThat(reader.sent(LogAck.class)).isEmpty();
        assertThat(daemon.sent(LogAck.class)).hasSize(1);
    }

    @Test
    void aClientThatSpeaksLikeAnOsdIsNotHeard() {
        FakeConnection osd = mon.bootOsd(0);
        int epoch = mon.daemon.osdmap().map().epoch();
        FakeConnection posing = client("allow *");
        mon.monitor.dispatch(posing, new OsdAlive(epoch, epoch + 100));
        FakeConnection powerless = new FakeConnection(EntityName.parse("osd.0"), "allow rw", 7101);
        mon.monitor.dispatch(powerless, new OsdAlive(epoch, epoch + 100));
        mon.reactor.settle();
        assertThat(mon.daemon.osdmap().map().epoch()).isEqualTo(epoch);
        mon.monitor.dispatch(osd, new OsdAlive(epoch, epoch));
        mon.reactor.settle();
        assertThat(mon.daemon.osdmap().map().epoch()).isGreaterThan(epoch);
    }

    @Test
    void whoWritesToAPoolNumbersItsSnapshotsAndDoesNothingElseToIt() {
        mon.command("{\"prefix\":\"osd pool create\",\"pool\":\"p\"}");
        int pool = (int) mon.daemon.osdmap().map().poolId("p");
        mon.command(
                "{\"prefix\":\"auth add\",\"entity\":\"client.somebody\",\"caps\":[\"mon\",\"allow r\",\"osd\",\"allow"
                        + " rw pool=p\"]}");
        FakeConnection c = client("allow r");
        assertThat(poolOp(c, PoolOp.CREATE_UNMANAGED_SNAP, pool)).isZero();
        assertThat(poolOp(c, PoolOp.DELETE, pool)).isEqualTo(-Errno.EPERM);
        assertThat(poolOp(c, PoolOp.CREATE_SNAP, pool)).isEqualTo(-Errno.EPERM);
        mon.command("{\"prefix\":\"auth caps\",\"entity\":\"client.somebody\",\"caps\":[\"mon\",\"allow"
                + " r\",\"osd\",\"allow rw pool=q\"]}");
        assertThat(poolOp(c, PoolOp.CREATE_UNMANAGED_SNAP, pool)).isEqualTo(-Errno.EPERM);
        mon.command("{\"prefix\":\"auth caps\",\"entity\":\"client.somebody\",\"caps\":[\"mon\",\"profile"
                + " rbd\",\"osd\",\"profile rbd pool=p\"]}");
        assertThat(poolOp(client("profile rbd"), PoolOp.DELETE_UNMANAGED_SNAP, pool))
                .isZero();
    }

    private int poolOp(FakeConnection c, int op, int pool) {
        mon.monitor.dispatch(c, new PoolOp(1, 0, TestMonitor.FSID, pool, op, 0, 1, "s", 0));
        mon.reactor.settle();
        return c.last(PoolOpReply.class).result();
    }

    @Test
    void aMonitorItselfIsToldThingsByThoseOnlyWhoMayDoAnythingThere() {
        FakeConnection c = client("allow rw");
        mon.monitor.dispatch(c, new Command(1, TestMonitor.FSID, List.of("{\"prefix\":\"status\"}"), Bytes.EMPTY));
        assertThat(c.last(CommandReply.class).result()).isEqualTo(-Errno.EACCES);
        assertThat(c.last(CommandReply.class).text()).isEqualTo("insufficient caps");
    }

    @Test
    void capabilitiesAtTheManagerOpenNoDoorToTheMonitors() {
        FakeConnection c = client("allow *");
        mon.toManager(c, new MgrCommand(1, TestMonitor.FSID, List.of("{\"prefix\":\"auth ls\"}"), Bytes.EMPTY));
        assertThat(c.last(MgrCommandReply.class).result()).isEqualTo(-Errno.EINVAL);
        assertThat(c.last(MgrCommandReply.class).text()).isEqualTo("No handler found for 'auth ls'");
        FakeConnection none = client("");
        mon.toManager(none, new MgrCommand(2, TestMonitor.FSID, List.of("{\"prefix\":\"pg dump\"}"), Bytes.EMPTY));
        assertThat(none.last(MgrCommandReply.class).result()).isEqualTo(-Errno.EACCES);
    }

    @Test
    void theManagerItselfIsToldThingsByThoseOnlyWhoMayDoAnythingThere() {
        mon.command("{\"prefix\":\"auth add\",\"entity\":\"client.somebody\",\"caps\":[\"mgr\",\"allow *\"]}");
        FakeConnection c = client("allow *");
        Command version = new Command(1, TestMonitor.FSID, List.of("{\"prefix\":\"version\"}"), Bytes.EMPTY);
        mon.toManager(c, version);
        assertThat(c.last(CommandReply.class).result()).isZero();
        assertThat(c.last(CommandReply.class).output().utf8()).contains("16.2.15");
        mon.toManager(c, new Command(2, TestMonitor.FSID, List.of("{\"prefix\":\"osd df\"}"), Bytes.EMPTY));
        assertThat(c.last(CommandReply.class).result()).isEqualTo(-Errno.EINVAL);
        FakeConnection some = client("allow rw");
        mon.toManager(some, version);
        assertThat(some.last(CommandReply.class).result()).isEqualTo(-Errno.EACCES);
    }

    @Test
    void newCapabilitiesCountForNewSessions() {
        mon.command("{\"prefix\":\"auth add\",\"entity\":\"client.somebody\",\"caps\":[\"mon\",\"allow r\"]}");
        FakeConnection before = client("allow r");
        mon.command(before, "{\"prefix\":\"status\"}", Bytes.EMPTY);
        mon.command("{\"prefix\":\"auth caps\",\"entity\":\"client.somebody\",\"caps\":[\"mon\",\"allow rw\"]}");
        MonCommandAck ack = mon.command(before, "{\"prefix\":\"osd pool create\",\"pool\":\"p\"}", Bytes.EMPTY);
        assertThat(ack.result()).isEqualTo(-Errno.EACCES);
        EntityAuth now = Objects.requireNonNull(mon.daemon.auth().entities().get(EntityName.client("somebody")));
        String kept = Objects.requireNonNull(now.caps().get("mon"));
        assertThat(mon.command(client(kept), "{\"prefix\":\"osd pool create\",\"pool\":\"p\"}", Bytes.EMPTY)
                        .result())
                .isZero();
    }

    @ParameterizedTest
    @ValueSource(strings = {"add", "get-or-create", "get-or-create-key", "caps"})
    void aTextThatIsNoCapabilityIsNotGivenToAnybody(String verb) {
        mon.command("{\"prefix\":\"auth add\",\"entity\":\"client.x\"}");
        MonCommandAck ack = mon.command(
                "{\"prefix\":\"auth " + verb + "\",\"entity\":\"client.x\",\"caps\":[\"osd\",\"allow r pool\"]}");
        assertThat(ack.result()).isEqualTo(-Errno.EINVAL);
        assertThat(ack.text()).isEqualTo("osd capability parse failed, stopped at 'pool' of 'allow r pool'");
    }

    @Test
    void onlyDaemonsReportSlowOperations() {
        var slow = List.of(new DaemonHealthMetric(DaemonHealthMetric.SLOW_OPS, 1));
        MgrReport report = new MgrReport(
                "0", List.of(), Bytes.EMPTY, List.of(), "osd", null, slow, Bytes.EMPTY, MgrReport.NO_METRICS);
        mon.toManager(client("allow *"), report);
        mon.toManager(mon.bootOsd(0), report);
        assertThat(mon.mgr().reports().health().slowOps()).containsOnlyKeys("osd.0");
    }

    @Test
    void theManagerKeepsNoOversizedConfiguration() {
        for (int length : List.of(10, 200_000)) {
            Bytes config = new Encoder()
                    .u32(0)
                    .u32(1)
                    .string("name")
                    .string("x".repeat(length))
                    .toBytes();
            mon.toManager(client(""), new MgrOpen("somebody", "", null, config, Bytes.EMPTY));
            assertThat(mon.mgr().reports().configs().of("client.somebody") != null)
                    .isEqualTo(length == 10);
        }
    }
}
