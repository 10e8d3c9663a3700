package io.spirula.mgr.daemon;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.message.Command;
import io.spirula.common.message.CommandReply;
import io.spirula.common.message.mgr.DaemonHealthMetric;
import io.spirula.common.message.mgr.MgrCommand;
import io.spirula.common.message.mgr.MgrCommandReply;
import io.spirula.common.message.mgr.MgrOpen;
import io.spirula.common.message.mgr.MgrReport;
import io.spirula.common.types.Errno;
import io.spirula.mon.daemon.FakeConnection;
import io.spirula.mon.daemon.MonitorFixture;
import io.spirula.mon.daemon.TestMonitor;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests that the manager refuses requests that the client's capabilities do not permit. */
class ManagerCapabilitiesTest extends MonitorFixture<TestManager> {
    ManagerCapabilitiesTest() {
        super(new TestManager());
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
