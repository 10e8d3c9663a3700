package io.spirula.common.tenant;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.env.ManualReactor;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class SharedBudgetTest {
    private final ManualReactor reactor = new ManualReactor();
    private final ThrottleLedger ledger = new ThrottleLedger(reactor.clock());

    private List<Long> sharesOfThreeTenants(SharedBudget.Rule rule) {
        SharedBudget budget = new SharedBudget("memory", 80, rule, ledger);
        List<Long> shares = new ArrayList<>();
        for (String tenant : List.of("a", "b", "c")) {
            while (budget.accountOf(tenant).admits(1)) {
                budget.accountOf(tenant).add(1);
            }
            shares.add(budget.accountOf(tenant).used());
        }
        return shares;
    }

    @Test
    void eachRuleLeavesSomethingToLateTenants() {
        assertThat(sharesOfThreeTenants(SharedBudget.Rule.PROPORTIONAL)).containsExactly(40L, 20L, 10L);
        assertThat(sharesOfThreeTenants(SharedBudget.Rule.guaranteed(() -> 3))).containsExactly(80L, 20L, 20L);
        assertThat(sharesOfThreeTenants(SharedBudget.Rule.SEPARATE)).containsExactly(80L, 80L, 80L);
        assertThat(ledger.total(ThrottleLedger.Effect.REFUSED)).isEqualTo(9);
    }

    @Test
    void waitersAreServedInOrderOrGiveUp() {
        var account = new SharedBudget("memory", 10, SharedBudget.Rule.SEPARATE, ledger).newAccount("a");
        SharedBudget.Reservation held = account.reserve(10);
        var large = account.await(9, reactor, Duration.ofSeconds(1));
        var small = account.await(2, reactor, Duration.ofSeconds(5));
        held.resize(5);
        reactor.pass(Duration.ZERO);
        assertThat(small).isNotDone();
        reactor.pass(Duration.ofSeconds(1));
        assertThat(large).isCompletedWithValue(Optional.empty());
        assertThat(small).isCompletedWithValueMatching(Optional::isPresent);
        held.release();
        held.release();
        assertThat(account.used()).isEqualTo(2);
    }
}
