package io.spirula.it.interop;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.encoding.Bytes;
import io.spirula.it.support.Tier;
import io.spirula.it.tier.SystemTest;
import io.spirula.librados.IoCtx;
import io.spirula.librados.Rados;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests a pool that lacks an OSD while more requests are waiting than an OSD holds (osd_client_message_cap, 256).
 * Another pool on the same OSDs must not be affected, and the waiting requests must be served in order after the
 * recovery.
 */
@SystemTest
class BackoffTest {
    private static final Duration PATIENCE = Duration.ofSeconds(90);
    private static final int OBJECTS = 100;
    private static final String UPSTREAM_RADOS = "/usr/bin/rados";

    private static void createPools(Path conf) {
        for (String[] pool : new String[][] {{"stuck", "3", "3"}, {"fine", "2", "1"}}) {
            OurCeph.run(conf, "osd", "pool", "create", pool[0], "4", "4").ok();
            OurCeph.run(conf, "osd", "pool", "set", pool[0], "size", pool[1]).ok();
            OurCeph.run(conf, "osd", "pool", "set", pool[0], "min_size", pool[2])
                    .ok();
        }
        await(conf, "active\\+clean", "peering|undersized|creating");
    }

    /** Waits until the states of the placement groups match {@code wanted} and do not match {@code unwanted}. */
    private static void await(Path conf, String wanted, String unwanted) {
        Await.that(
                wanted,
                () -> OurCeph.run(conf, "pg", "stat").ok().out(),
                out -> has(out, wanted) && !has(out, unwanted));
    }

    private static boolean has(String text, String pattern) {
        return Pattern.compile(pattern).matcher(text).find();
    }

    private static void awaitStuck(Path conf) {
        await(conf, "undersized(\\+degraded)?\\+peered", "peering");
    }

    @Test
    @Tag(Tier.CI)
    void upstreamClientsGoOnWithWhatOurOsdsCanServe() throws Exception {
        UpstreamCeph.require();
        try (VstartCluster cluster = VstartCluster.start("--osds", "3")) {
            Shell shell = cluster.shell();
            createPools(cluster.conf());
            cluster.kill("osd.2");
            awaitStuck(cluster.conf());
            Path program = Path.of("src/test/resources/interop/backoff.py").toAbsolutePath();
            List<String> command = new ArrayList<>(List.of(
                    "/usr/bin/python3", program.toString(), cluster.conf().toString(), "stuck", "fine", "sh", "-c"));
            // Clients can write to the other pool while all of these requests wait.
            command.add(UPSTREAM_RADOS + " -p fine put other " + program + " && " + VstartCluster.BIN.resolve("vstart")
                    + " start osd.2 --dir " + cluster.directory());
            assertThat(shell.run(command).ok().out()).isEqualTo("served\nhealed\n");
        }
    }

    @Test
    @Tag(Tier.Nightly.CLIENTS)
    void ourClientHoldsBackWhatUpstreamOsdsAskItTo() throws Exception {
        UpstreamCeph.require();
        try (UpstreamCluster cluster = UpstreamCluster.start(3, "")) {
            Shell shell = cluster.shell();
            createPools(cluster.conf());
            cluster.kill("osd.2");
            shell.run("ceph", "osd", "down", "osd.2").ok();
            awaitStuck(cluster.conf());
            holdBackAndGoOn(
                    cluster.conf(),
                    () -> shell.run("ceph-osd", "-i", "2", "-c", cluster.conf().toString())
                            .ok());
        }
    }

    @Test
    @Tag(Tier.Nightly.CLIENTS)
    void ourClientHoldsBackWhatOurOsdsAskItTo() throws Exception {
        try (VstartCluster cluster = VstartCluster.start("--osds", "3")) {
            createPools(cluster.conf());
            cluster.kill("osd.2");
            awaitStuck(cluster.conf());
            holdBackAndGoOn(cluster.conf(), () -> cluster.vstart("start", "osd.2"));
        }
    }

    private static void holdBackAndGoOn(Path conf, Runnable heal) throws Exception {
        try (Rados rados = Rados.builder().conf(conf).connect()) {
            IoCtx stuck = rados.ioCtx("stuck").withTimeout(PATIENCE.multipliedBy(2));
            IoCtx fine = rados.ioCtx("fine").withTimeout(PATIENCE);
            List<CompletableFuture<?>> waiting = new ArrayList<>();
            for (String part : List.of("0", "1", "2")) {
                for (int o = 0; o < OBJECTS; o++) {
                    waiting.add(stuck.async().append(Bytes.of("object" + o), Bytes.of(part)));
                }
            }
            for (int o = 0; o < OBJECTS; o++) {
                fine.writeFull("object" + o, new byte[4096]);
            }
            assertThat(waiting).noneMatch(CompletableFuture::isDone);
            heal.run();
            CompletableFuture.allOf(waiting.toArray(CompletableFuture[]::new))
                    .get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
            for (int o = 0; o < OBJECTS; o++) {
                assertThat(new String(stuck.read("object" + o), java.nio.charset.StandardCharsets.UTF_8))
                        .isEqualTo("012");
            }
        }
    }
}
