package io.spirula.testing;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Encoder;
import io.spirula.it.support.Tier;
import io.spirula.librados.IoCtx;
import io.spirula.librados.Rados;
import io.spirula.librados.WriteOperation;
import io.spirula.librados.internal.RadosCalls;
import io.spirula.testing.rados.FreePorts;
import io.spirula.testing.rados.RadosCluster;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the modules of the manager that work through clients of their own. */
@SpirulaCluster(osds = 1, mds = 1, options = "osd pool default pg num = 1")
@Tag(Tier.CI)
class ManagerModulesTest {
    @Test
    void anRbdTaskRemovesAnImageWithItsData(Rados rados) {
        rados.createPool("images");
        run(rados, "{'prefix':'osd pool application enable','pool':'images','app':'rbd'}");
        IoCtx pool = rados.ioCtx("images");
        call(
                pool,
                "rbd_header.1",
                "create",
                new Encoder().u64(1 << 22).u8(22).u64(0).string("rbd_data.1").u64(-1));
        pool.writeFull("rbd_id.disk", new byte[0]);
        call(pool, "rbd_id.disk", "set_id", new Encoder().string("1"));
        call(
                pool,
                "rbd_directory",
                "dir_add_image",
                new Encoder().string("disk").string("1"));
        pool.writeFull("rbd_data.1.0000000000000000", new byte[] {1});

        assertThat(run(rados, "{'prefix':'rbd task add remove','image_spec':'images/disk'}"))
                .contains("Removing image images/disk");

        RadosCluster.await(
                "the task has ended",
                () -> run(rados, "{'prefix':'rbd task list'}").strip().equals("[]"),
                () -> "");
        for (String object : List.of("rbd_header.1", "rbd_id.disk", "rbd_data.1.0000000000000000")) {
            assertThat(RadosCalls.orNull(() -> pool.stat(object))).as(object).isNull();
        }
    }

    @Test
    void aSubvolumeIsCreatedInANewVolume(Rados rados) {
        run(rados, "{'prefix':'fs volume create','name':'files'}");
        RadosCluster.await(
                "the metadata server is active",
                () -> run(rados, "{'prefix':'fs status'}").contains("active"),
                () -> "");

        run(rados, "{'prefix':'fs subvolume create','vol_name':'files','sub_name':'home'}");

        assertThat(run(rados, "{'prefix':'fs subvolume getpath','vol_name':'files','sub_name':'home'}"))
                .startsWith("/volumes/_nogroup/home/");
        run(rados, "{'prefix':'fs subvolume authorize','vol_name':'files','sub_name':'home','auth_id':'anna'}");
        assertThat(rados.monCommand("{\"prefix\":\"auth get\",\"entity\":\"client.anna\"}")
                        .orThrow()
                        .output()
                        .utf8())
                .contains("path=/volumes/_nogroup/home/");
    }

    @Test
    void theManagersOfOneProcessShareThePortOfTheMetrics() {
        int port = FreePorts.one();
        try (InProcessCluster cluster = InProcessCluster.builder()
                        .monitors(3)
                        .osds(1)
                        .option("mgr/prometheus/server_addr", "127.0.0.1")
                        .option("mgr/prometheus/server_port", Integer.toString(port))
                        .start();
                Rados rados = cluster.connect()) {
            run(rados, "{'prefix':'mgr module enable','module':'prometheus'}");
            awaitMetrics(port, "ceph_health_status");
            assertThat(scrape(port, "/sd/prometheus/sd-config")).containsOnlyOnce(":" + port);

            cluster.stopMonitor(0);
            awaitMetrics(port, "MON_DOWN");
            cluster.startMonitor(0); // It leads again, but has not opened the port.
            run(rados, "{'prefix':'osd set','key':'noout'}");
            awaitMetrics(port, "OSDMAP_FLAGS");
        }
    }

    @Test
    void aConfigurationPutsEachSeriesOfAProcessOnOnePageOnce() {
        int port = FreePorts.one();
        try (InProcessCluster _ = InProcessCluster.builder()
                .monitors(2)
                .osds(2)
                .option("mgr/prometheus/always_on", "true")
                .option("mgr/prometheus/server_addr", "127.0.0.1")
                .option("mgr/prometheus/server_port", Integer.toString(port))
                .option("exporter_http_port", Integer.toString(port))
                .start()) {
            awaitMetrics(port, "ceph_health_status");

            String page = scrape(port, "/metrics");
            assertThat(page)
                    .contains("ceph_osd_op_w{ceph_daemon=\"osd.0\"}", "ceph_osd_op_w{ceph_daemon=\"osd.1\"}")
                    .containsOnlyOnce("# TYPE ceph_osd_op_w counter");
            assertThat(page.lines().map(line -> line.substring(0, line.lastIndexOf(' '))))
                    .doesNotHaveDuplicates();
            assertThat(scrape(port, "/sd/prometheus/sd-config")).containsOnlyOnce(":" + port);
        }
    }

    private static void awaitMetrics(int port, String text) {
        RadosCluster.await(
                "the metrics have " + text,
                () -> scrape(port, "/metrics").contains(text),
                () -> scrape(port, "/metrics"));
    }

    private static String scrape(int port, String path) {
        try (InputStream page =
                URI.create("http://127.0.0.1:" + port + path).toURL().openStream()) {
            return new String(page.readAllBytes(), UTF_8);
        } catch (IOException e) {
            return e.toString();
        }
    }

    private static String run(Rados rados, String command) {
        return rados.monCommand(command.replace('\'', '"')).orThrow().output().utf8();
    }

    private static void call(IoCtx pool, String object, String method, Encoder input) {
        WriteOperation operation = new WriteOperation();
        operation.exec("rbd", method, input.toBytes());
        pool.operate(Bytes.of(object), operation);
    }
}
