package io.spirula.mgr.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.maps.HealthCheck;
import io.spirula.common.types.EntityAddr;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MonitorHostCheckTest {
    /** Parses a host's name and a digit, such as {@code a1}. The digit is the address; 0 is the loopback address. */
    private static MonitorHostCheck.Place place(String word) {
        String ip = word.endsWith("0") ? "127.0.0." + (int) word.charAt(0) : "192.0.2." + word.charAt(1);
        return new MonitorHostCheck.Place(word.substring(0, 1).replace("?", ""), EntityAddr.msgr2(ip, 3300, 0));
    }

    private static List<HealthCheck> check(String monitors, String osds) {
        SortedMap<String, MonitorHostCheck.Place> places = new TreeMap<>();
        Arrays.stream(monitors.split(" ")).forEach(word -> places.put("m" + places.size(), place(word)));
        List<HealthCheck> checks = new ArrayList<>();
        MonitorHostCheck.check(places, Arrays.stream(osds.split(" ")).map(MonitorHostCheckTest::place), checks::add);
        return checks;
    }

    @ParameterizedTest
    @CsvSource({
        "a1,             a1 a1 a1, false",
        "a1 a1 b2,       a1 b2,    false",
        "a1 b2,          a3 b4,    false",
        "a0 b0,          a0 b0 c0, false",
        "a1,             b1 c1 d1, false",
        "?1 b2,          a1 b2,    false",
        "a1 b2 c3,       a1 b2 c3, false",
        "a1 b2 c3 d4,    a1,       false",
        "a1 a1 b2 b2 c3, a1 b2 c3, false",
        "a1,             a1 b2 c3, true",
        "a1 b2,          a1 b2 c3, true",
        "a1 a1 b2,       a1 b2 c3, true",
        "a1 a4 b2,       c3,       true",
        "a1 a1 b2 c3,    a1,       true",
    })
    void warnsOnlyIfThreeHostsCouldDoBetter(String monitors, String osds, boolean warns) {
        assertThat(check(monitors, osds)).hasSize(warns ? 1 : 0);
    }

    @Test
    void namesTheHostThatIsNeededAndOneThatCouldHelp() {
        assertThat(check("a1 a1 b2", "a1 b2 c3").getFirst().detail())
                .containsExactly(
                        "host a has mon.m0, mon.m1; without it, 1 of 3 monitors remain, and a quorum needs 2",
                        "host c has no monitor");
    }
}
