package io.spirula.common.tenant;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.env.ManualReactor;
import java.util.List;
import org.junit.jupiter.api.Test;

class EvictingLimitTest {
    private final ThrottleLedger ledger = new ThrottleLedger(new ManualReactor().clock());
    private final EvictingLimit<String> limit =
            new EvictingLimit<>("connections", 4, 2, name -> name.startsWith("idle"), ledger);

    private List<String> admit(String name, String address) {
        return limit.hold(name, AddressTenants.beforeRequest(address), 1);
    }

    @Test
    void anAddressYieldsConnectionsUntilTheSharesAreEqual() {
        List.of("a1", "idle", "a2", "a3")
                .forEach(name -> assertThat(admit(name, "192.0.2.1")).isEmpty());
        assertThat(admit("b1", "192.0.2.2")).containsExactly("idle");
        assertThat(admit("a4", "192.0.2.1")).containsExactly("a4");
        assertThat(admit("b2", "192.0.2.2")).containsExactly("a3");
        assertThat(admit("b3", "192.0.2.2")).containsExactly("b3");
        limit.release("a1");
        assertThat(admit("b4", "192.0.2.2")).isEmpty();
        assertThat(ledger.total(ThrottleLedger.Effect.EVICTED)).isEqualTo(4);
    }

    @Test
    void ofEqualSharesOnlyAnIdleConnectionYields() {
        for (int i = 0; i < 4; i++) {
            admit(i == 2 ? "idle" : "busy" + i, "192.0.2." + i);
        }
        assertThat(admit("a", "192.0.2.8")).containsExactly("idle");
        assertThat(admit("b", "192.0.2.9")).containsExactly("b");
    }

    @Test
    void anIpv6NetworkIsOneTenant() {
        for (int i = 0; i < 4; i++) {
            admit("a" + i, "2001:db8::" + i);
        }
        assertThat(admit("b", "2001:db8:1::")).containsExactly("a3");
    }

    @Test
    void aUserYieldsToOthersAtTheSameAddress() {
        for (int i = 0; i < 4; i++) {
            admit("a" + i, "192.0.2.1");
            limit.assign("a" + i, "alice");
        }
        assertThat(admit("idle", "192.0.2.1")).containsExactly("a3");
        assertThat(admit("b", "192.0.2.1")).containsExactly("a2");
        assertThat(admit("c", "192.0.2.1")).containsExactly("idle");
    }

    @Test
    void aHolderThatGrowsEvictsAsManyAsNeededAndFinallyItself() {
        List.of("idle1", "idle2", "idle3", "large").forEach(name -> limit.hold(name, "a", 1));
        assertThat(limit.hold("large", "a", 3)).containsExactly("idle1", "idle2");
        assertThat(limit.hold("large", "a", 5)).containsExactly("idle3", "large");
        assertThat(limit.hold("next", "a", 4)).isEmpty();
    }

    @Test
    void aCrowdOfIdleStrangersYieldsToAModestNewcomer() {
        for (int i = 0; i < 4; i++) {
            admit("idle" + i, "192.0.2." + i);
        }
        assertThat(admit("idle and new", "192.0.2.9")).containsExactly("idle0");
        assertThat(admit("second", "192.0.2.9")).containsExactly("idle1");
        assertThat(admit("third", "192.0.2.9")).containsExactly("idle and new");
    }
}
