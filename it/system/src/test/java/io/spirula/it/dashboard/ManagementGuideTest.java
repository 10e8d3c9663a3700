package io.spirula.it.dashboard;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.it.support.Prerequisites;
import io.spirula.it.support.Tier;
import io.spirula.it.tier.SystemTest;
import io.spirula.librados.ClusterAccess;
import io.spirula.librados.Rados;
import io.spirula.testing.InProcessCluster;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the commands of docs/operate/console.md. Only the address differs. */
@SystemTest
@Tag(Tier.Nightly.GUIDES)
class ManagementGuideTest {
    private static final Path ROOT = Path.of("../..").toAbsolutePath().normalize();
    private static final String ADDRESS = "https://10.0.0.1:8443/";

    @TempDir
    private Path directory;

    @Test
    void theCommandsOfTheGuideWork() throws Exception {
        Prerequisites.installed("curl jq", "curl", "jq");
        String page = Files.readString(ROOT.resolve("docs/operate/console.md"));
        String commands = Pattern.compile("^```sh\\n(.*?)^```", Pattern.DOTALL | Pattern.MULTILINE)
                .matcher(page)
                .results()
                .map((MatchResult r) -> r.group(1))
                .collect(Collectors.joining("echo\n"));
        // The server starts within some seconds after the module has been enabled.
        String wait = "until ceph mgr services | grep -o 'https:[^\"]*' > url; do sleep 0.2; done\n";
        String here =
                commands.replace("api=" + ADDRESS, wait + "api=$(cat url)").replace("curl -sk", "curl -skf");
        try (InProcessCluster cluster = InProcessCluster.builder()
                        .osds(3)
                        .option("mon tick interval", "1")
                        .option("mgr/dashboard/server_addr", "127.0.0.1")
                        .option("mgr/dashboard/ssl_server_port", "0")
                        .start();
                Rados rados = cluster.connect()) {
            ProcessBuilder shell = new ProcessBuilder("bash", "-euo", "pipefail", "-c", here)
                    .directory(directory.toFile())
                    .redirectErrorStream(true)
                    .redirectOutput(directory.resolve("said").toFile());
            shell.environment().put("CEPH_CONF", cluster.writeConf(directory).toString());
            shell.environment()
                    .merge(
                            "PATH",
                            ROOT.resolve("tools/target/spirula/bin").toString(),
                            (path, ours) -> ours + ":" + path);
            Process running = shell.start();
            try {
                assertThat(running.waitFor(3, TimeUnit.MINUTES)).isTrue();
            } finally {
                running.destroyForcibly();
            }
            String said = Files.readString(directory.resolve("said"));
            assertThat(running.exitValue()).as(said).isZero();
            assertThat(said)
                    .contains("\"health_status\"", "pool 'photos' created", "\"pg_info\"", "[\"anna\",\"ben\"]");
            assertThat(ClusterAccess.latestOsdMap(rados).isIn(2)).isFalse();
            assertThat(rados.pools()).contains("photos");
        }
    }
}
