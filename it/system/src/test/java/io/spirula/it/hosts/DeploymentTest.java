package io.spirula.it.hosts;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.it.interop.Await;
import io.spirula.it.support.Tier;
import io.spirula.it.tier.SystemTest;
import java.io.IOException;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Builds a cluster from the Debian package by the commands of docs/operate/operations.md, and upgrades it while it is
 * used. The third host loses its power while it installs the package, and returns. With more than three hosts
 * ({@code -Dspirula.it.hosts=5}), the same happens to the fourth, which is lost for good.
 */
@SystemTest
@Tag(Tier.Nightly.HOSTS)
class DeploymentTest {
    private static final int HOSTS = Integer.getInteger("spirula.it.hosts", 3);
    private static final Duration PATIENCE = Duration.ofMinutes(10);
    private static final String NEXT = "999";
    private static final String UPGRADE = "spirula upgrade /root/next.deb --wait 120";

    /**
     * Writes objects, compares them and removes them, until there is a file /tmp/stop. Ends with code 1 after the first
     * failure. It uses a copy of the program, because the package is replaced on its host, too.
     */
    private static final String LOAD = """
        cp -a /usr/lib/spirula /tmp/client
            export SPIRULA_JAVA_OPTS=-XX:TieredStopAtLevel=1
        bench() { /tmp/client/bin/rados -p data "$@"; }
        while bench bench 8 write -b 4096 -t 2 --no-cleanup && bench bench 600 seq -t 8 && bench cleanup; do
          [ -e /tmp/stop ] && touch /tmp/stopped && break
        done
        [ -e /tmp/stopped ]""";

    @Test
    void aHostThatIsLostInTheMiddleStopsAnUpgradeAndClientsNoticeNothing() throws IOException {
        try (HostLab lab = HostLab.require()) {
            create(lab);
            lab.run(1, "ceph osd pool create data 8 && ceph osd pool application enable data test")
                    .ok();
            lab.run(1, "spirula add-mds h1 && spirula add-mds h2 && ceph fs volume create home")
                    .ok();
            lab.run(1, "ceph fs subvolume create home shop").ok();
            lab.copyNextVersion(1, NEXT, "/root/next.deb");
            lab.startInBackground(1, LOAD, "/tmp/load");

            upgradeAndLose(lab, 3);
            lab.lab("start", "3").ok();
            if (HOSTS > 3) {
                upgradeAndLose(lab, 4);
                lab.startInBackground(1, "spirula remove-host h4", "/tmp/removal");
                assertThat(end(lab, "/tmp/removal")).endsWith("code 0\n");
            }
            lab.startInBackground(1, UPGRADE, "/tmp/upgrade");
            assertThat(end(lab, "/tmp/upgrade")).endsWith("code 0\n");
            assertThat(lab.run(1, "spirula status").ok().out().lines())
                    .filteredOn(line -> line.matches("h\\d+ .*"))
                    .hasSize(HOSTS > 3 ? HOSTS - 1 : HOSTS)
                    .allMatch(line -> line.matches(".* " + NEXT + " +(mon|osd).*"));
            awaitHealth(lab);
            assertThat(lab.run(1, "ceph fs subvolume ls home").ok().out()).contains("shop");
            lab.run(1, "touch /tmp/stop").ok();
            assertThat(end(lab, "/tmp/load"))
                    .contains("Total writes made", "Total reads made")
                    .endsWith("code 0\n");
        }
    }

    private static void create(HostLab lab) {
        long start = System.nanoTime();
        lab.start(HOSTS);
        // The optimizing compiler would take 40 % of the daemons' time. The third host keeps the package's settings.
        for (int host = 1; host <= 2; host++) {
            lab.run(host, "echo SPIRULA_JAVA_OPTS=-XX:TieredStopAtLevel=1 >> /etc/default/ceph")
                    .ok();
        }
        lab.run(1, "spirula bootstrap 10.99.0.1").ok();
        for (int host = 2; host <= HOSTS; host++) {
            lab.run(1, "spirula add-host 10.99.0." + host).ok();
        }
        for (int host = 1; host <= HOSTS; host++) {
            lab.run(1, "spirula add-osd h" + host + " /srv/osd").ok();
        }
        awaitHealth(lab);
        System.out.printf(
                "from the start of %d hosts to HEALTH_OK: %d s%n",
                HOSTS, Duration.ofNanos(System.nanoTime() - start).toSeconds());
    }

    private static void awaitHealth(HostLab lab) {
        Await.that("healthy", () -> lab.run(1, "ceph health").out(), "HEALTH_OK\n"::equals);
    }

    /** Starts the upgrade, and kills a host as soon as it unpacks the package. */
    private static void upgradeAndLose(HostLab lab, int host) {
        lab.startInBackground(1, UPGRADE, "/tmp/upgrade");
        // The host itself watches the output, because the pauses between queries could miss the moment.
        String watch = "timeout 240 sh -c 'until grep -qE \"h%d: install|code \" /tmp/upgrade; do sleep 0.1; done'"
                .formatted(host);
        Await.that(
                "h" + host + " is upgraded",
                PATIENCE,
                () -> lab.run(1, watch + "; cat /tmp/upgrade").out(),
                text -> text.contains("h" + host + ": install") || text.contains("code "));
        lab.run(host, """
            timeout 60 sh -c 'while dpkg-query -W -f "\\${Version} \\${db:Status-Status}" spirula \\
              | grep -v ^999 | grep -qE " (installed|half-configured)"; do :; done'""");
        lab.lab("kill", Integer.toString(host)).ok();

        assertThat(end(lab, "/tmp/upgrade")).contains("h" + host + ": install").endsWith("code 1\n");
        assertThat(lab.run(1, UPGRADE).err()).contains("h" + host + " does not answer");
    }

    /** Waits for the end of a command on the first host, and returns its output. */
    private static String end(HostLab lab, String output) {
        return Await.that(
                "the end of " + output,
                PATIENCE,
                () -> lab.run(1, "cat " + output).out(),
                t -> t.contains("code "));
    }
}
