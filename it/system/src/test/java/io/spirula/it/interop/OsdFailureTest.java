package io.spirula.it.interop;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.it.support.Tier;
import io.spirula.it.tier.SystemTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.StandardOpenOption;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Kills and suspends OSD processes. The other OSDs must notice it, and the OSDs must return. The simulator's tests
 * check how long this may take; this test uses real processes and sockets.
 */
@SystemTest
@Tag(Tier.CI)
class OsdFailureTest {
    @Test
    void anOsdThatIsKilledOrStandsStillGoesDownAndOutAndComesBackIn() throws Exception {
        try (VstartCluster cluster = VstartCluster.start("--osds", "4")) {
            Files.writeString(cluster.conf(), """
                [global]
                osd heartbeat interval = 1
                osd heartbeat grace = 9
                mon osd down out interval = 5
                mon osd adjust down out interval = false
                """, StandardOpenOption.APPEND);
            cluster.vstart("restart");
            await(cluster, 2, "up", "in");

            await(cluster, 0, "up", "in");
            String since = upFrom(cluster, 0);
            long failures = failures(cluster, 0); // The monitors may have noticed the restart as one event.
            stumble(cluster, 0);
            assertThat(failures(cluster, 0)).isEqualTo(failures);
            assertThat(upFrom(cluster, 0)).isEqualTo(since);

            cluster.kill("osd.2");
            await(cluster, 2, "down", "in|out");
            // The address of an ended process refuses connections, which proves to the other OSDs that it has failed.
            assertThat(cluster.ceph("log last 200 debug cluster"))
                    .contains("osd.2 failed")
                    .contains("connection refused reported by osd.");
            await(cluster, 2, "down", "out");
            cluster.vstart("start", "osd.2");
            await(cluster, 2, "up", "in");

            cluster.signal("osd.1", "STOP");
            await(cluster, 1, "down", "in|out");
            cluster.signal("osd.1", "CONT");
            await(cluster, 1, "up", "in");
            assertThat(cluster.ceph("log last 200 debug cluster"))
                    .contains("osd.1 failed (root=default")
                    .contains("reporters from different osd after");

            cluster.vstart("stop", "osd.3");
            cluster.vstart("start", "osd.3");
            await(cluster, 3, "up", "in");
            // An OSD that was stopped in an orderly way was clean until the epoch before the one that marks it down.
            assertThat(cluster.ceph("osd dump"))
                    .containsPattern("(?m)^osd\\.3 up .* last_clean_interval \\[[1-9]\\d*,[1-9]\\d*\\) ");
            assertThat(cluster.ceph("tell osd.3 dump_osd_network 0")).contains("\"threshold\": 0");
            assertThat(cluster.ceph("tell mon.a perf dump paxos")).contains("\"start_leader\": 1");
        }
    }

    private static String upFrom(VstartCluster cluster, int osd) {
        Matcher found =
                Pattern.compile("(?m)^osd\\." + osd + " up .* (up_from \\d+) ").matcher(cluster.ceph("osd dump"));
        assertThat(found.find()).as("osd.%d is up", osd).isTrue();
        return found.group(1);
    }

    /** Returns how often the monitors have marked an OSD as failed. */
    private static long failures(VstartCluster cluster, int osd) {
        return cluster.ceph("log last 200 debug cluster")
                .lines()
                .filter(l -> l.contains("osd." + osd + " failed"))
                .count();
    }

    /**
     * Slows an OSD down: suspends it for four of every five seconds. Each pause is shorter than the grace time, and
     * their sum is longer.
     */
    private static void stumble(VstartCluster cluster, int osd) throws IOException {
        String pid = cluster.pid("osd." + osd);
        String once = "kill -STOP " + pid + "; sleep 4; kill -CONT " + pid + "; sleep 1; ";
        cluster.shell().run("sh", "-c", once.repeat(3)).ok();
    }

    private static void await(VstartCluster cluster, int osd, String up, String in) {
        Pattern wanted = Pattern.compile("^osd\\." + osd + " +" + up + " +(" + in + ") .*$", Pattern.MULTILINE);
        Await.that("osd." + osd + " " + up + " and " + in, () -> cluster.ceph("osd dump"), wanted.asPredicate());
    }
}
