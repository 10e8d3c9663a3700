package io.spirula.mon.daemon;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.message.Command;
import io.spirula.common.message.CommandReply;
import io.spirula.common.message.mon.LogAck;
import io.spirula.common.message.mon.LogMessage;
import io.spirula.common.message.mon.MonCommand;
import io.spirula.common.message.osd.OsdAlive;
import io.spirula.common.message.osd.OsdFull;
import io.spirula.common.types.Uuid;
import io.spirula.mon.Monitor;
import io.spirula.mon.store.StoreTransaction;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class MonOpsTest {
    private final TestMonitor mon = new TestMonitor();

    private String ask(String prefix) {
        mon.monitor.dispatch(
                mon.admin,
                new Command(7, Uuid.ZERO, List.of("{\"prefix\":\"" + prefix + "\",\"format\":\"json\"}"), Bytes.EMPTY));
        mon.reactor.settle();
        return mon.admin.last(CommandReply.class).output().utf8();
    }

    @Test
    void aRequestIsInFlightUntilItIsAnswered() {
        mon.monitor.dispatch(
                mon.admin,
                new MonCommand(
                        1, 0, Uuid.ZERO, List.of("{\"prefix\":\"osd pool create\",\"pool\":\"p\"}"), Bytes.EMPTY));
        // The command's change is committed in the reactor's next turn.
        mon.monitor.dispatch(
                mon.admin, new Command(7, Uuid.ZERO, List.of("{\"prefix\":\"ops\",\"format\":\"json\"}"), Bytes.EMPTY));
        assertThat(mon.admin.last(CommandReply.class).output().utf8())
                .contains("mon_command({\\\"prefix\\\":\\\"osd pool create\\\"", "mon:dispatch_op");
        mon.reactor.settle();
        assertThat(ask("ops")).doesNotContain("osd pool create");
        assertThat(ask("dump_historic_ops"))
                .contains("mon_command({\\\"prefix\\\":\\\"osd pool create\\\"", "\"event\":\"done\"", "client.5000");
    }

    @Test
    void aRequestThatFindsTheProposalQueueFullIsNotLeftInFlight() {
        FakeConnection osd = mon.bootOsd(0);
        LogMessage noEntries = new LogMessage(0, TestMonitor.FSID, List.of());
        mon.daemon.paxos().propose(new StoreTransaction().put("test", "key", 1));
        for (int i = 0; i < 100_000; i++) {
            ((Monitor) mon.monitor).log(noEntries, ack -> {});
        }
        mon.monitor.dispatch(osd, new OsdFull(1, 1, 0));
        mon.monitor.dispatch(osd, new OsdAlive(1, 1));
        mon.monitor.dispatch(mon.admin, noEntries);
        mon.reactor.settle();
        assertThat(mon.admin.sent(LogAck.class)).isEmpty();
        assertThat(ask("ops")).as("an up_thru request waits for the tick").contains("osd_alive", "\"num_ops\":2");
        mon.pass(Duration.ofSeconds(6));
        assertThat(ask("ops")).as("only this command").contains("\"num_ops\":1");
    }

    @Test
    void secretsAreNotShown() {
        mon.command("{\"prefix\":\"config-key set\",\"key\":\"k\",\"val\":\"hush\"}");
        assertThat(ask("dump_historic_ops"))
                .contains("mon_command([{prefix=config-key set, key=k}] v 0)")
                .doesNotContain("hush");
    }
}
