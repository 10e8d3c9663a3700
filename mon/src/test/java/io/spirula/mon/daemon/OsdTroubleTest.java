package io.spirula.mon.daemon;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.message.osd.OsdFailure;
import io.spirula.common.message.osd.OsdMarkMeDown;
import io.spirula.common.types.Uuid;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Tests how a monitor handles OSDs that fail or may not boot. */
class OsdTroubleTest extends MonitorFixture<TestMonitor> {
    OsdTroubleTest() {
        super(new TestMonitor());
    }

    private OsdFailure report(int target, int flags, int seconds) {
        return new OsdFailure(1, TestMonitor.FSID, target, map().osd(target).client(), map().epoch(), flags, seconds);
    }

    @Test
    void anOsdThatMayNotBootIsWrittenOfOnce() {
        mon.bootOsd(0);
        for (int i = 0; i < 3; i++) {
            mon.boot(0, Uuid.parse("bbbbbbbb-0000-4000-8000-000000000000"));
        }
        mon.pass(Duration.ofSeconds(5));
        assertThat(mon.output("{\"prefix\":\"log last\"}")
                        .lines()
                        .filter(l -> l.contains("osd.0 may not boot: it is bbbbbbbb")))
                .hasSize(1);
    }

    @Test
    void aReportTooEarlyCountsOnceTheGraceIsOver() {
        FakeConnection first = mon.bootOsd(0);
        FakeConnection second = mon.bootOsd(1);
        mon.bootOsd(2);
        mon.monitor.dispatch(first, report(2, OsdFailure.FLAG_FAILED, 12));
        mon.monitor.dispatch(second, report(2, OsdFailure.FLAG_FAILED, 10));
        mon.reactor.settle();
        assertThat(map().isUp(2)).isTrue();
        mon.pass(Duration.ofSeconds(15));
        assertThat(map().isUp(2)).isFalse();
        assertThat(map().osd(2).xinfo().deadEpoch()).isZero();
    }

    @Test
    void aRefusedConnectionTakesAnOsdDownImmediatelyAndForCertain() {
        FakeConnection first = mon.bootOsd(0);
        mon.bootOsd(1);
        mon.monitor.dispatch(first, report(1, OsdFailure.FLAG_FAILED | OsdFailure.FLAG_IMMEDIATE, 21));
        mon.reactor.settle();
        assertThat(map().isUp(1)).isFalse();
        assertThat(map().osd(1).xinfo().deadEpoch()).isEqualTo(map().epoch());
    }

    @Test
    void aReportOfAnEarlierInstanceChangesNothing() {
        FakeConnection first = mon.bootOsd(0);
        mon.bootOsd(1);
        OsdFailure old = report(1, OsdFailure.FLAG_FAILED | OsdFailure.FLAG_IMMEDIATE, 21);
        mon.command("{\"prefix\":\"osd down\",\"ids\":[\"1\"]}");
        mon.boot(1, map().osd(1).uuid());
        mon.monitor.dispatch(first, old);
        mon.reactor.settle();
        assertThat(map().isUp(1)).isTrue();
    }

    @Test
    void whoLeavesIsDownAndDeadAndIsTold() {
        FakeConnection osd = mon.bootOsd(0);
        int epoch = map().epoch();
        mon.monitor.dispatch(
                osd, new OsdMarkMeDown(1, TestMonitor.FSID, 0, map().osd(0).client(), epoch, true, true));
        mon.reactor.settle();
        assertThat(map().isUp(0)).isFalse();
        assertThat(map().osd(0).xinfo().deadEpoch()).isEqualTo(epoch);
        assertThat(osd.last(OsdMarkMeDown.class).requestAck()).isFalse();
    }

    @Test
    void anOsdThatNobodyHearsOfGoesDown() {
        mon.bootOsd(0);
        mon.bootOsd(1);
        mon.pass(Duration.ofMinutes(14));
        assertThat(map().numUpOsds()).isEqualTo(2);
        mon.pass(Duration.ofMinutes(2));
        assertThat(map().numUpOsds()).isZero();
    }
}
