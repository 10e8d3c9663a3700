package io.spirula.mon.quorum;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.maps.mon.MonInfo;
import io.spirula.common.maps.mon.MonMap;
import io.spirula.common.types.EntityAddr;
import io.spirula.common.types.EntityAddrs;
import io.spirula.common.types.Uuid;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class SeedMonMapTest {
    private static final EntityAddrs A = at(1);
    private static final EntityAddrs B = at(2);
    private static final EntityAddrs C = at(3);

    private static EntityAddrs at(int host) {
        return EntityAddrs.of(EntityAddr.msgr2("10.0.0." + host, 3300, 0));
    }

    private static MonMap map(MonInfo... monitors) {
        return MonMap.of(Uuid.ZERO, 0, Instant.EPOCH, List.of(monitors));
    }

    /**
     * Returns the initial map that follows from {@code mon_host}, which has the monitor's own name but only the
     * addresses of the others.
     */
    private static MonMap hosts(String self, EntityAddrs own, EntityAddrs... all) {
        List<MonInfo> known = new ArrayList<>();
        for (EntityAddrs addrs : all) {
            known.add(addrs.equals(own) ? MonInfo.of(self, addrs) : MonInfo.unnamed(known.size(), addrs));
        }
        return map(known.toArray(MonInfo[]::new));
    }

    @Test
    void whoIsExpectedHasANameAndNoAddressUntilItIsHeardOf() {
        MonMap seed = SeedMonMap.expecting(hosts("b", B, A, B, C), List.of("c", "b", "a"), "b", B);
        assertThat(seed.ranks()).containsExactly("a", "b", "c");
        assertThat(seed.members().stream().filter(MonInfo::isPlaced).map(MonInfo::name))
                .containsExactly("b");
        assertThat(SeedMonMap.merged(seed, seed, "c", C).addrs("c")).isEqualTo(C);
    }

    @Test
    void whoeverTellsWhomFirstAllRankAlike() {
        MonMap a = hosts("a", A, C, B, A);
        MonMap b = hosts("b", B, A, B, C);
        MonMap c = hosts("c", C, B, C, A);
        MonMap aOfB = SeedMonMap.merged(a, b, "b", B);
        MonMap bOfA = SeedMonMap.merged(b, a, "a", A);
        assertThat(aOfB.members()).isEqualTo(bOfA.members());
        assertThat(aOfB.ranks()).hasSize(3).startsWith("a", "b");
        MonMap cOfA = SeedMonMap.merged(c, aOfB, "a", A);
        MonMap aOfC = SeedMonMap.merged(aOfB, c, "c", C);
        assertThat(cOfA.ranks()).containsExactly("a", "b", "c").isEqualTo(aOfC.ranks());
        assertThat(SeedMonMap.merged(aOfC, cOfA, "c", C)).isSameAs(aOfC);
    }

    @Test
    void aMapThatAllWereGivenKeepsItsOrder() {
        MonMap given = map(MonInfo.of("z", A), MonInfo.of("b", B), MonInfo.of("c", C));
        assertThat(SeedMonMap.expecting(given, List.of("b", "c", "z"), "b", B)).isSameAs(given);
        assertThat(SeedMonMap.merged(given, given, "z", A)).isSameAs(given);
    }

    @Test
    void ofWhatIsKnownNothingIsReplaced() {
        MonMap known = map(MonInfo.of("a", A), MonInfo.of("b", B));
        assertThat(SeedMonMap.placed(known, "a", C)).isSameAs(known);
        assertThat(SeedMonMap.placed(known, "x", B)).isSameAs(known);
        assertThat(SeedMonMap.placed(known, "c", C).addrs("c")).isEqualTo(C);
    }

    @Test
    void aMonitorThatIsNotToBeAmongTheFirstIsLeftOut() {
        MonMap seed = SeedMonMap.expecting(hosts("d", C, A, B, C), List.of("a", "b"), "d", C);
        assertThat(seed.ranks()).containsExactly("a", "b");
    }
}
