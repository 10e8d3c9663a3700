package io.spirula.mgr.daemon;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** Tests that the manager's functions read their options from the section {@code mgr}. */
class ManagerSectionTest {
    private static final String HEALTH = "{\"prefix\":\"health\",\"format\":\"json\"}";

    @Test
    void healthChecksOfPgStatisticsHonorTheSection() {
        TestManager mon = new TestManager();
        mon.bootOsd(0);
        assertThat(mon.output(HEALTH)).contains("TOO_FEW_OSDS");
        mon.command("""
            {"prefix":"config set","who":"mgr","name":"mon_warn_on_too_few_osds","value":"false"}""");
        assertThat(mon.output(HEALTH)).doesNotContain("TOO_FEW_OSDS");
    }
}
