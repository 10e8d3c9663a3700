package io.spirula.mon.daemon;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.maps.OsdMap;
import io.spirula.common.message.mon.MonCommandAck;
import io.spirula.common.types.PgId;
import io.spirula.crush.CrushFeatures;
import io.spirula.crush.CrushMapper;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests pools with several shards on each host. */
class MultiStepRuleTest {
    private static final String RULE =
            "{\"prefix\":\"osd crush rule create-erasure\",\"name\":\"pairs\",\"profile\":\"pairs\"}";
    private static final String POOL = "{\"prefix\":\"osd pool create\",\"pool\":\"wide\",\"pg_num\":16,"
            + "\"pool_type\":\"erasure\",\"erasure_code_profile\":\"pairs\"}";
    private static final String REFUSAL =
            "new crush map requires client version squid but require_min_compat_client is luminous";

    private final TestMonitor mon = new TestMonitor();

    @BeforeEach
    void fourHostsWithTwoOsdsEach() {
        for (int osd = 0; osd < 8; osd++) {
            mon.bootOsd(osd);
            succeed("{\"prefix\":\"osd crush set\",\"id\":" + osd + ",\"weight\":1.0,\"args\":[\"host=h" + osd / 2
                    + "\",\"root=default\"]}");
        }
        profile("k=4\",\"m=2\",\"crush-osds-per-failure-domain=2\",\"crush-num-failure-domains=3");
    }

    private void profile(String settings) {
        succeed("{\"prefix\":\"osd erasure-code-profile set\",\"name\":\"pairs\",\"force\":true,"
                + "\"yes_i_really_mean_it\":true,\"profile\":[\"" + settings + "\"]}");
    }

    private void succeed(String command) {
        MonCommandAck ack = mon.command(command);
        assertThat(ack.result()).as(ack.text()).isZero();
    }

    private void requireSquid() {
        succeed("{\"prefix\":\"osd set-require-min-compat-client\",\"version\":\"squid\","
                + "\"yes_i_really_mean_it\":true}");
    }

    private OsdMap map() {
        return mon.daemon.osdmap().map();
    }

    @Test
    void theRuleIsRefusedWhileOlderClientsAreSupported() {
        for (String command : List.of(RULE, POOL)) {
            assertThat(mon.command(command))
                    .extracting(MonCommandAck::result, MonCommandAck::text)
                    .containsExactly(-22, REFUSAL);
        }
        assertThat(map().crushMap().ruleNames()).hasSize(1);
        assertThat(map().pools()).isEmpty();
        assertThat(mon.messenger.requiredFeatures).isZero();
    }

    @Test
    void afterwardsOlderClientsAreRefused() {
        requireSquid();
        succeed(RULE);
        assertThat(mon.output("{\"prefix\":\"osd crush rule dump\",\"name\":\"pairs\",\"format\":\"json\"}"))
                .contains("{\"op\":\"choosemsr\",\"num\":3,\"type\":\"host\"}")
                .contains("{\"op\":\"choosemsr\",\"num\":2,\"type\":\"osd\"}");
        assertThat(mon.messenger.requiredFeatures).isEqualTo(CrushFeatures.MSR);
        assertThat(mon.command("{\"prefix\":\"osd set-require-min-compat-client\",\"version\":\"luminous\"}")
                        .text())
                .startsWith("osdmap current utilizes features that require squid");
    }

    @Test
    void thePoolHasTwoShardsOnEachHostAlsoWhenAnOsdIsOut() {
        requireSquid();
        succeed(POOL);
        long pool = map().pools().firstKey();
        for (int seed = 0; seed < 16; seed++) {
            assertPairs(map().pgToRawOsds(new PgId(pool, seed)), 3);
        }
        succeed("{\"prefix\":\"osd out\",\"ids\":[\"3\"]}");
        for (int seed = 0; seed < 16; seed++) {
            List<Integer> osds = map().pgToRawOsds(new PgId(pool, seed));
            assertThat(osds).doesNotContain(3);
            assertPairs(osds, 4);
        }
    }

    private static void assertPairs(List<Integer> osds, int mostHosts) {
        assertThat(osds).hasSize(6).doesNotHaveDuplicates().doesNotContain(CrushMapper.NONE);
        Map<Integer, Long> hosts = osds.stream().collect(Collectors.groupingBy(osd -> osd / 2, Collectors.counting()));
        assertThat(hosts.values()).hasSizeLessThanOrEqualTo(mostHosts).allMatch(count -> count <= 2);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        crush-osds-per-failure-domain=2 | crush-num-failure-domains 0 must be >= 1 if crush-osds-per-failure-domain \
        specified
        crush-osds-per-failure-domain=2","crush-num-failure-domains=2 | 2 failure domains with 2 OSD(s) each are too \
        few for 6 chunks
        crush-num-failure-domains=5 | 5 failure domains with 1 OSD(s) each are too few for 6 chunks
        crush-osds-per-failure-domain=2","crush-num-failure-domains=3","crush-failure-domain=osd | \
        crush-osds-per-failure-domain 2 needs a crush-failure-domain that has several OSDs
        """)
    void settingsThatCannotPlaceAllShardsAreRefused(String settings, String refusal) {
        requireSquid();
        profile("k=4\",\"m=2\",\"" + settings);
        assertThat(mon.command(POOL).text()).isEqualTo(refusal);
        succeed("{\"prefix\":\"osd set\",\"key\":\"noout\"}");
        assertThat(map().crushMap().ruleNames()).hasSize(1);
        assertThat(map().pools()).isEmpty();
    }

    @Test
    void theNumberOfFailureDomainsAloneNeedsNoNewClients() {
        profile("k=4\",\"m=2\",\"crush-failure-domain=osd\",\"crush-num-failure-domains=7");
        succeed(RULE);
        assertThat(mon.output("{\"prefix\":\"osd crush rule dump\",\"name\":\"pairs\",\"format\":\"json\"}"))
                .contains("{\"op\":\"choose_indep\",\"num\":7,\"type\":\"osd\"}");
    }
}
