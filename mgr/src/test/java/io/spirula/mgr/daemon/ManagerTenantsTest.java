package io.spirula.mgr.daemon;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.message.mgr.MgrCommand;
import io.spirula.common.message.mgr.MgrCommandReply;
import io.spirula.common.message.mgr.MgrOpen;
import io.spirula.common.types.EntityAddr;
import io.spirula.common.types.EntityAddrs;
import io.spirula.common.types.EntityName;
import io.spirula.common.types.Errno;
import io.spirula.mon.daemon.FakeConnection;
import io.spirula.mon.daemon.MonitorFixture;
import io.spirula.mon.daemon.TestMonitor;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that one key can harm neither the manager nor, through it, the holders of other keys. */
class ManagerTenantsTest extends MonitorFixture<TestManager> {
    ManagerTenantsTest() {
        super(new TestManager());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{'prefix':'log last','num':1e999}",
                "{'prefix':'crash prune','keep':'999999999999999999'}",
                "{'prefix':'osd blocklist','blocklistop':'add','addr':'1.2.3:0/1'}"
            })
    void valuesOutOfRangeAreRefused(String command) {
        assertThat(run(mon.admin, command).result()).isEqualTo(-Errno.EINVAL);
    }

    @Test
    void longListsAreRefused() {
        String many = "{'prefix':'pg dump_stuck','stuckops':[" + "'stale',".repeat(10_000) + "'stale']}";
        assertThat(run(mon.admin, many).result()).isEqualTo(-Errno.EINVAL);
    }

    @ParameterizedTest
    @ValueSource(strings = {"allow rw", "profile rgw"})
    void aTenantNeitherBlocklistsAGatewayNorPosesAsOne(String caps) {
        run(mon.admin, "{'prefix':'auth add','entity':'client.gateway','caps':['mon','" + caps + "']}");
        Map.of("gateway", "192.0.2.1", "b", "192.0.2.2")
                .forEach((id, host) -> mon.toManager(
                        new FakeConnection(EntityName.client(id), "", EntityAddrs.of(EntityAddr.msgr2(host, 0, 7))),
                        new MgrOpen(id, "rgw", new MgrOpen.Service(Map.of(), Map.of()), Bytes.EMPTY, Bytes.EMPTY)));
        FakeConnection a = tenant("a", "profile rbd");
        String add = "{'prefix':'osd blocklist','blocklistop':'add','addr':'192.0.2.";
        assertThat(run(a, add + "1:0/7'}").result()).isEqualTo(-Errno.EACCES);
        assertThat(run(a, add + "2:0/7'}").result()).isZero();
        assertThat(run(mon.admin, add + "1:0/7'}").result()).isZero();
    }

    @Test
    void theTicketOfARemovedKeyRunsNoCommandOfTheManager() {
        var a = new FakeConnection(EntityName.client("a"), "allow r", 9100);
        for (String verb : List.of("add", "rm")) {
            run(mon.admin, "{'prefix':'auth " + verb + "','entity':'client.a','caps':['mgr','allow r']}");
            mon.toManager(a, new MgrCommand(1, TestMonitor.FSID, List.of("{\"prefix\":\"pg stat\"}"), Bytes.EMPTY));
            mon.reactor.settle();
        }
        assertThat(a.sent(MgrCommandReply.class)).map(MgrCommandReply::result).containsExactly(0, -Errno.EACCES);
    }

    @ParameterizedTest
    @ValueSource(strings = {"plain", "json"})
    void theStatusShowsATaskOnlyToKeysThatMayListIt(String format) {
        mon.mgr().progress().report("t", "marker", Map.of("pool_name", "p", "pool_namespace", ""), 0);
        String status = "{'prefix':'status','format':'" + format + "'}";
        for (String id : List.of("p", "q")) {
            run(
                    mon.admin,
                    "{'prefix':'auth add','entity':'client." + id + "','caps':['mgr','profile rbd pool=" + id + "']}");
            var reader = new FakeConnection(EntityName.client(id), "profile rbd", 9100);
            assertThat(run(reader, status).output().utf8().contains("marker")).isEqualTo(id.equals("p"));
        }
        assertThat(run(mon.admin, status).output().utf8()).contains("marker");
    }
}
