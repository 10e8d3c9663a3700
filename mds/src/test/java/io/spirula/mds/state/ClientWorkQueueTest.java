package io.spirula.mds.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.tenant.ThrottleLedger;
import io.spirula.mds.harness.ManualReactor;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongConsumer;
import org.junit.jupiter.api.Test;

/** Checks how the metadata server shares its time among keys, on a virtual clock. */
class ClientWorkQueueTest {
    private final ManualReactor reactor = new ManualReactor();
    private final ClientWorkQueue scheduler =
            new ClientWorkQueue(reactor, new ThrottleLedger(reactor), 100, () -> false);
    private final CephxKeyUsageTable accounts = new CephxKeyUsageTable(new MemoryLimits(1 << 30));
    private final List<String> done = new ArrayList<>();

    @Test
    void aKeyThatIsAloneNeverWaits() {
        submit("a1", 16 << 20);
        submit("a2", 16 << 20);

        assertThat(done).containsExactly("a1", "a2");
    }

    @Test
    void aKeyPausesAfterAnExpensiveTaskAndKeepsItsOrder() {
        submit("b1", 0);
        submit("a1", 16 << 20);
        submit("a2", 0);
        submit("a3", 0);
        submit("b2", 0);
        assertThat(done).containsExactly("b1", "a1", "b2");

        submit("a4", 0);
        assertThat(scheduler.isFull(accounts.of("a"))).isTrue();
        assertThat(done).endsWith("b2");

        reactor.runFor(Duration.ofSeconds(2));
        assertThat(done).endsWith("a2", "a3", "a4");
    }

    @Test
    void aKeyThatIsAloneYieldsAfterALongTime() {
        scheduler.submit(accounts.of("a"), 0, () -> reactor.runFor(Duration.ofSeconds(1)));
        submit("a1", 0);
        assertThat(done).isEmpty();

        reactor.runFor(Duration.ofMillis(1));
        assertThat(done).containsExactly("a1");
    }

    @Test
    void aKeyPaysForAReadWhenItsSizeIsKnown() {
        submit("b1", 0);
        List<LongConsumer> debtors = new ArrayList<>();
        scheduler.submit(accounts.of("a"), 0, () -> debtors.add(scheduler.debtor()));
        debtors.getFirst().accept(16 << 20);
        List.of("b2", "b3", "a1", "a2").forEach(name -> submit(name, 0));

        assertThat(done).containsExactly("b1", "b2", "b3", "a1");
    }

    private void submit(String name, long writtenBytes) {
        scheduler.submit(accounts.of(name.substring(0, 1)), 50, () -> {
            scheduler.spend(writtenBytes);
            done.add(name);
        });
    }
}
