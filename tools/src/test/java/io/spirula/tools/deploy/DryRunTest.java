package io.spirula.tools.deploy;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;

class DryRunTest {
    private final FakeDeployment fake = new FakeDeployment();
    private final Deployment dry = fake.deployment.dryRun();

    @Test
    void aRemovalPrintsItsStepsAndChangesNothing() {
        dry.perform(deployment -> new HostCommands(deployment).remove("h3"));

        assertThat(fake.changes).isEmpty();
        assertThat(fake.deployment.inventory()).hasSize(3);
        assertThat(fake.printed.toString(UTF_8))
                .containsSubsequence(
                        "would send 'osd out' ids=2",
                        "would wait until",
                        "h3: would stop osd.2",
                        "would send 'mon rm' name=h3",
                        "nothing was changed");
    }

    @Test
    void onlyReadOnlyScriptsReachAHost() {
        fake.output = "ran";
        Host host = dry.host("h1");

        assertThat(host.run(HostScript.PROBE_HOST.with()).out()).isEqualTo("ran");
        assertThat(host.run(HostScript.STOP_OSD.with("1")).out()).isEmpty();
        assertThat(host.run("reboot").out()).isEmpty();
    }

    @Test
    void aSecretIsNotPrinted() {
        dry.cluster().run("config-key set", Map.of("key", "dm-crypt/osd/1/luks", "val", "secret"));

        assertThat(fake.printed.toString(UTF_8)).contains("dm-crypt/osd/1/luks").doesNotContain("secret");
    }

    @Test
    void aCheckRefusesAsInARealRun() {
        fake.answers.put("osd ok-to-stop", "unsafe");

        assertThatThrownBy(() -> dry.require(
                        "it may stop", Duration.ZERO, () -> dry.cluster().run("osd ok-to-stop")))
                .hasMessageContaining("unsafe");
    }
}
