package io.spirula.it.interop.rbd;

import io.spirula.it.interop.UpstreamCeph;
import io.spirula.it.interop.VstartCluster;
import io.spirula.it.support.Tier;
import io.spirula.it.tier.SystemTest;
import java.io.IOException;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;

/**
 * Tests the manager's tasks that remove images, on images that upstream librbd has made. The steps are in rbd_tasks.py.
 */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@SystemTest
@Tag(Tier.Nightly.CLIENTS)
class RbdTasksTest {
    private static @Nullable VstartCluster cluster;

    @BeforeAll
    static void start() throws IOException {
        UpstreamCeph.require();
        cluster = VstartCluster.start("--mons", "3", "--osds", "1");
        cluster.shell()
                .run("ceph", "config", "set", "osd", "osd_client_watch_timeout", "7")
                .ok();
    }

    @AfterAll
    static void stop() {
        if (cluster != null) {
            cluster.close();
        }
    }

    private static void step(String name) {
        VstartCluster running = Objects.requireNonNull(cluster);
        running.shell()
                .run(
                        "/usr/bin/python3",
                        "src/test/resources/interop/rbd_tasks.py",
                        running.conf().toString(),
                        name)
                .ok();
    }

    @Test
    void aTaskLeavesTheObjectsAndKeysThatLibrbdLeaves() {
        step("compare");
    }

    @Test
    void aTaskFlattensACloneThatIsInUse() {
        step("flatten");
    }

    @Test
    void tasksAndTrashPurgesFreeADataPoolOrRaiseAHealthCheck() {
        step("data_pools");
    }

    @Test
    void anImageThatMustStayIsLeftIntact() {
        step("refuse");
    }

    @Test
    @Order(Integer.MAX_VALUE) // It leaves the cluster without its first monitor.
    void aTaskShowsItsProgressAndOutlivesTheLeadingMonitor() throws IOException {
        step("stall");
        Objects.requireNonNull(cluster).kill("mon.a");
        step("resume");
    }
}
