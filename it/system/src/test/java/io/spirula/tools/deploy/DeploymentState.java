package io.spirula.tools.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.tools.cli.ProgramVersion;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** Writes and checks the records from which {@code spirula} adopts a cluster. Only this package knows their names. */
public final class DeploymentState {
    private DeploymentState() {}

    /** Registers a host with separate daemons, as release 0.2 does. */
    public static void write(Path conf, String host) {
        try (RadosCommandClient client = new RadosCommandClient(conf)) {
            client.run("config-key set", Map.of("key", "spirula/host/" + host, "val", "192.0.2.1"));
        }
    }

    /** Checks the state that {@link #write} has left, and that the daemons report this build's version. */
    public static void check(Path conf, String host) {
        try (RadosCommandClient client = new RadosCommandClient(conf)) {
            assertThat(new Deployment(client, System.out, false).values(Deployment.SEPARATE_HOSTS))
                    .containsEntry(host, "192.0.2.1");
            for (String type : List.of("mon", "osd", "mds")) {
                assertThat(client.run(type + " metadata").findValuesAsText("spirula_version"))
                        .contains(ProgramVersion.number());
            }
        }
    }
}
