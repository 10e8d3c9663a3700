package io.spirula.it.interop;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.it.support.Tier;
import io.spirula.it.tier.SystemTest;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests upstream clients that are blocklisted, or that write to a full cluster. They must get an error, but may still
 * delete data.
 */
@SystemTest
@Tag(Tier.CI)
class LimitsTest {
    @BeforeAll
    static void upstream() {
        UpstreamCeph.require();
    }

    @Test
    void upstreamClientsAreToldOfBlocklistsQuotasAndFullDisks() throws Exception {
        try (VstartCluster cluster = VstartCluster.start("--osds", "3")) {
            Path program = Path.of("src/test/resources/interop/limits.py").toAbsolutePath();
            assertThat(cluster.shell()
                            .run(
                                    "/usr/bin/python3",
                                    program.toString(),
                                    cluster.conf().toString())
                            .ok()
                            .out())
                    .isEqualTo("blocklist\nquota\nfull\n");
        }
    }
}
