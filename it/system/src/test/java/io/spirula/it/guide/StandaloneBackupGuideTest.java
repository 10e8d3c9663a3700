package io.spirula.it.guide;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.it.support.Prerequisites;
import io.spirula.it.support.Tier;
import io.spirula.it.tier.SystemTest;
import io.spirula.testing.rados.FreePorts;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Executes docs/operate/standalone.md, on a gateway that encrypts all objects and has a wrapping key. */
@SystemTest
@Tag(Tier.Nightly.GUIDES)
class StandaloneBackupGuideTest {
    private static final String ENVIRONMENT = """
            export RGW_ACCESS_KEY=root RGW_SECRET_KEY=root-secret CEPH_CONF=/dev/null
            export SPIRULA_WRAPPING_KEY=file:/tmp/key
            export SPIRULA_JAVA_OPTS="${SPIRULA_JAVA_OPTS:-} -XX:TieredStopAtLevel=1"
            cd /tmp/
            radosgw() {
                exec radosgw "$@" --rgw-crypt-encrypt-all AES256 --rgw-frontends endpoint=127.0.0.1:PORT > log 2>&1
            }
            s3() {
                curl -fs --retry 120 --retry-delay 1 --retry-connrefused -u root:root-secret \\
                    --aws-sigv4 aws:amz:default:s3 -H x-amz-content-sha256:UNSIGNED-PAYLOAD "http://127.0.0.1:PORT/$@"
            }
            logged() { for i in $(seq 600); do ! grep "$1" log || return 0; sleep 0.2; done; false; }
            """;

    private final int port = FreePorts.row(1);
    private final GuidePage page;

    StandaloneBackupGuideTest(@TempDir Path temp) throws IOException {
        Prerequisites.installed("curl", "curl");
        page = new GuidePage("operate/standalone.md", temp);
    }

    @AfterEach
    void stop() {
        run("[ ! -f pid ] || kill -9 $(cat pid)");
    }

    private String run(String commands) {
        return page.run(ENVIRONMENT.replace("PORT", Integer.toString(port))
                        + commands.replaceAll("/mnt/|/srv/", "/tmp/"))
                .ok()
                .out();
    }

    private String section(String heading) {
        return String.join("", page.blocks(heading));
    }

    @Test
    void theRestoredGatewayServesWhatWasAcknowledgedBeforeTheBackup() {
        run("(umask 077; head -c 32 /dev/urandom > key); mkdir backup; yes plaintext | head -c 5000000 > large || :");
        run(section("Take one every day") + "echo $! > pid; s3 files -X PUT; s3 files/large -T large");
        assertThat(run("logged 'backup has failed'")).contains("there is no such directory");

        assertThat(run(section("Take a backup"))).startsWith("backed up the state of ");
        run("s3 files/later -X PUT -d later; kill -9 $(cat pid); rm -r s3; test -z $(grep -rl plaintext backup)");
        assertThat(run("unset SPIRULA_WRAPPING_KEY\n" + section("Verify it"))).startsWith("intact backup");

        run(section("Restore it") + "echo $! > pid; s3 files/large | cmp - large");
        assertThat(run("s3 files")).contains("<Key>large</Key>").doesNotContain("later");
        assertThat(run("grep paused log\n" + section("Resume zones and replication")))
                .contains("are resumed");
        assertThat(run(section("Restore an earlier state"))).contains("restored the state of ");
        assertThat(run("unset SPIRULA_WRAPPING_KEY; (radosgw --standalone restored) || cat log"))
                .contains("needs key file");
    }
}
