package io.spirula.mon.mgrmap;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.env.ManualReactor;
import io.spirula.common.mgrlink.ManagerReport;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

class ManagerReportCacheTest {
    private final ManualReactor reactor = new ManualReactor();
    private final ArrayDeque<Consumer<ManagerReport>> requests = new ArrayDeque<>();
    private final ManagerReportCache reports =
            new ManagerReportCache(reactor, (withPgDump, reply) -> requests.add(reply), pg -> {});
    private final List<String> ran = new ArrayList<>();

    private void refresh(String name) {
        reports.refresh(false, nanos -> ran.add(name));
    }

    @Test
    void requestsThatComeWhileAReportIsInFlightShareTheNextOne() {
        reports.activate();
        List.of("a", "b", "c").forEach(this::refresh);
        requests.remove().accept(ManagerReport.EMPTY);
        assertThat(ran).containsExactly("a");
        requests.remove().accept(ManagerReport.EMPTY);
        assertThat(ran).containsExactly("a", "b", "c");
        assertThat(requests).isEmpty();
    }

    @Test
    void aManagerThatHangsDelaysRequestsOnceAndIsThenOverdue() {
        reports.activate();
        List.of("a", "b").forEach(this::refresh);
        reactor.pass(Duration.ofSeconds(2));
        refresh("c");
        assertThat(ran).containsExactly("a", "b", "c");
        assertThat(requests).hasSize(1);
        assertThat(reports.isOverdue()).isFalse();

        reactor.pass(Duration.ofSeconds(30));
        assertThat(reports.isOverdue()).isTrue();
        requests.remove().accept(ManagerReport.EMPTY);
        assertThat(reports.isOverdue()).isFalse();
        assertThat(ran).hasSize(3);
    }
}
