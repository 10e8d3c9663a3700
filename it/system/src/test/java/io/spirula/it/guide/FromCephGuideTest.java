package io.spirula.it.guide;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.it.interop.Shell;
import io.spirula.it.interop.UpstreamCeph;
import io.spirula.it.interop.UpstreamCluster;
import io.spirula.it.interop.VstartCluster;
import io.spirula.it.support.Tier;
import io.spirula.it.tier.SystemTest;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Executes the commands of docs/operate/from-ceph.md: moves data from an upstream cluster to Spirula's, and back. */
@SystemTest
@Tag(Tier.Nightly.SITES)
class FromCephGuideTest {
    @TempDir
    Path temp;

    @BeforeAll
    static void requireUpstream() {
        UpstreamCeph.require();
    }

    private String run(String commands) {
        String there = "set -o pipefail; cd " + temp + "\n" + commands;
        return new Shell(Map.of()).run("bash", "-euc", there).ok().out();
    }

    private String image(String conf) {
        return run("rbd -c " + conf + " export --no-progress images/disk - | md5sum");
    }

    /** Writes random data to a part of the image. */
    private void change(String conf) {
        run("rbd -c " + conf + " bench --io-type write --io-size 8K --io-total 256K --io-pattern rand images/disk");
    }

    @Test
    void dataMovesToSpirulaAndBack() throws Exception {
        List<String> blocks = GuidesTest.blocks("docs/operate/from-ceph.md", "sh");
        assertThat(blocks).hasSize(7);
        try (UpstreamCluster old = UpstreamCluster.start();
                VstartCluster spirula = VstartCluster.start("--osds", "3")) {
            Files.createSymbolicLink(temp.resolve("old.conf"), old.conf());
            Files.createSymbolicLink(temp.resolve("new.conf"), spirula.conf());
            run("""
                ceph -c old.conf auth add client.app mon 'allow r' osd 'allow rw pool=files'
                ceph -c old.conf osd pool create images
                rbd -c old.conf pool init images
                rbd -c old.conf create --size 8M images/disk
                ceph -c old.conf osd pool create files
                echo hello > hello
                rados -c old.conf -p files put greeting hello
                rados -c old.conf -p files setxattr greeting language en
                rados -c old.conf -p files setomapval greeting key value
                """);
            change("old.conf");

            assertThat(run(blocks.get(0))).contains("No filesystems enabled", "'images' replicated");
            run(blocks.get(1));
            run(blocks.get(2));
            change("old.conf");
            run(blocks.get(3));
            assertThat(image("new.conf")).isEqualTo(image("old.conf"));
            run(blocks.get(4));
            assertThat(run("rados -c new.conf -n client.app --keyring app.keyring -p files get greeting -"))
                    .isEqualTo("hello\n");
            assertThat(run("rados -c new.conf -p files getxattr greeting language; "
                            + "rados -c new.conf -p files listomapvals greeting"))
                    .startsWith("en")
                    .contains("key", "value");

            change("new.conf");
            run("echo goodbye > hello; rados -c new.conf -p files put greeting hello");
            assertThat(image("new.conf")).isNotEqualTo(image("old.conf"));
            run(blocks.get(5));
            assertThat(image("new.conf")).isEqualTo(image("old.conf"));
            run(blocks.get(6));
            assertThat(run("rados -c old.conf -p files get greeting -")).isEqualTo("goodbye\n");
        }
    }
}
