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

/** Executes docs/operate/encryption.md. */
@SystemTest
@Tag(Tier.Nightly.GUIDES)
class KeyRingGuideTest {
    private static final String ENVIRONMENT = """
            export RGW_ACCESS_KEY=root RGW_SECRET_KEY=root-secret CEPH_CONF=/dev/null
            export SPIRULA_JAVA_OPTS="${SPIRULA_JAVA_OPTS:-} -XX:TieredStopAtLevel=1"
            cd /tmp/
            radosgw() { exec radosgw "$@" --rgw-frontends endpoint=127.0.0.1:PORT > log 2>&1; }
            s3() {
                curl -fs --retry 120 --retry-delay 1 --retry-connrefused -u root:root-secret \\
                    --aws-sigv4 aws:amz:default:s3 -H x-amz-content-sha256:UNSIGNED-PAYLOAD "http://127.0.0.1:PORT/$@"
            }
            """;

    private final int port = FreePorts.row(1);
    private final GuidePage page;

    KeyRingGuideTest(@TempDir Path temp) throws IOException {
        Prerequisites.installed("curl", "curl");
        page = new GuidePage("operate/encryption.md", temp);
    }

    @AfterEach
    void stop() {
        run("[ ! -f pid ] || kill -9 $(cat pid)");
    }

    private String run(String commands) {
        return page.run(ENVIRONMENT.replace("PORT", Integer.toString(port))
                        + commands.replaceAll("/media/usb/|/srv/", "/tmp/"))
                .ok()
                .out();
    }

    private String section(String heading) {
        return String.join("", page.blocks(heading));
    }

    @Test
    void aRunningGatewayGetsNewKeysAndItsCopyNeedsTheWrappingKey() {
        run(section("Use a wrapping key") + "echo $! > pid; s3 files -X PUT; s3 files/a -X PUT -d contents");

        assertThat(run(section("Rotate the keys")))
                .contains("1 objects, rewrapped 1", "retired the sse key 1", "key file")
                .doesNotContain("true");
        assertThat(run(section("Retire old keys"))).contains("no sse key to retire");
        assertThat(run("s3 files/a")).isEqualTo("contents");

        assertThat(run("cp -a s3 copy; cp -a copy before; (radosgw --standalone copy) || cat log;"
                        + " diff -r -x admin.sock before copy"))
                .hasLineCount(1)
                .contains("needs key file");
    }
}
