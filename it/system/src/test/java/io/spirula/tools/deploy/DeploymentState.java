package io.spirula.tools.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.tools.cli.ProgramVersion;
import java.nio.file.Path;
import java.util.function.Consumer;

/** Writes and checks the state that {@code spirula} keeps in a cluster. Only this package can reach that state. */
public final class DeploymentState {
    private DeploymentState() {}

    /** Registers a host whose upgrade is unfinished. */
    public static void write(Path conf, String host) {
        with(conf, deployment -> {
            deployment.register(host, "192.0.2.1");
            deployment.begin(host, "noout");
            deployment.limitDowngrades("0.1.0");
        });
    }

    /** Checks the state that {@link #write} has left, and that the daemons report this build's version. */
    public static void check(Path conf, String host) {
        with(conf, deployment -> {
            assertThat(deployment.inventory()).containsEntry(host, "192.0.2.1");
            assertThat(deployment.unfinished()).containsEntry(host, "noout");
            assertThat(deployment.downgradeLimit()).contains("0.1.0");
            assertThat(deployment.cluster().run("service dump").has("services")).isTrue();
            assertThat(RunningVersions.ofAll(deployment).get(VersionRules.parse(ProgramVersion.number(), "this build")))
                    .contains("mon.a", "osd.0", "mds.a");
        });
    }

    private static void with(Path conf, Consumer<Deployment> work) {
        try (RadosCommandClient client = new RadosCommandClient(conf)) {
            work.accept(new Deployment(client, _ -> SshHost.local(), System.out, () -> {}));
        }
    }
}
