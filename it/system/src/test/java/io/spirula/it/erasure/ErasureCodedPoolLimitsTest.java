package io.spirula.it.erasure;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.encoding.Bytes;
import io.spirula.it.interop.Shell;
import io.spirula.it.interop.UpstreamCeph;
import io.spirula.it.support.Tier;
import io.spirula.it.tier.SystemTest;
import io.spirula.librados.IoCtx;
import io.spirula.librados.Rados;
import io.spirula.testing.InProcessCluster;
import java.io.ByteArrayOutputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests what pools with four data and two coding shards refuse. The expected answers are those of Ceph 16.2.15. */
@SystemTest
@Tag(Tier.CI)
class ErasureCodedPoolLimitsTest {
    private static final int STRIPE = 16384;

    /** Prints the error number of each operation in both pools. Each gets a new object of 1 MiB. */
    private static final String PYTHON = """
        import rados, sys

        def compound(fill):
            with rados.WriteOpCtx() as op:
                fill(op)
                io.operate_write_op(op, "o")

        def omap():
            with rados.ReadOpCtx() as op:
                entries, _ = io.get_omap_vals(op, "", "", 10)
                io.operate_read_op(op, "o")
                assert list(entries) == []

        operations = {
            "overwrite": lambda: io.write("o", bytes(100), 0),
            "aligned append": lambda: io.append("o", bytes(100)),
            "unaligned append": lambda: (io.write_full("o", bytes(100)), io.append("o", bytes(100))),
            "truncate": lambda: io.trunc("o", 16384),
            "truncate to 0": lambda: io.trunc("o", 0),
            "zero": lambda: compound(lambda op: op.zero(0, 100)),
            "writesame": lambda: io.writesame("o", bytes(10), 100),
            "writefull": lambda: io.write_full("o", bytes(100)),
            "setxattr": lambda: io.set_xattr("o", "a", b"b"),
            "lock": lambda: (io.lock_exclusive("o", "l", "c"), io.unlock("o", "l", "c")),
            "omap set": lambda: compound(lambda op: io.set_omap(op, ("k",), (b"v",))),
            "omap remove": lambda: compound(lambda op: io.remove_omap_keys(op, ("k",))),
            "omap clear": lambda: compound(io.clear_omap),
            "omap read": omap,
        }
        with rados.Rados(conffile=sys.argv[1]) as cluster:
            for name, operation in operations.items():
                errors = []
                for pool in sys.argv[2:]:
                    with cluster.open_ioctx(pool) as io:
                        io.write_full("o", b"x" * (1 << 20))
                        try:
                            operation()
                            errors.append(0)
                        except rados.Error as e:
                            errors.append(e.errno)
                            assert io.read("o", 2 << 20) in (b"x" * (1 << 20), bytes(100)), name
                print(name + ":", *errors)
        """;

    private final InProcessCluster cluster =
            InProcessCluster.builder().osds(6).poolPlacementGroups(2).start();
    private final Rados rados = cluster.connect();

    @AfterEach
    void stop() {
        rados.close();
        cluster.close();
    }

    private String command(String prefix, String arguments) {
        return rados.monCommand("{\"prefix\":\"" + prefix + "\"," + arguments + "}")
                .orThrow()
                .output()
                .utf8();
    }

    private IoCtx createPool(String name) {
        command(
                "osd erasure-code-profile set",
                "\"name\":\"p\",\"profile\":[\"k=4\",\"m=2\",\"crush-failure-domain=osd\"]");
        command(
                "osd pool create",
                "\"pool\":\"" + name + "\",\"pool_type\":\"erasure\",\"erasure_code_profile\":\"p\"");
        return rados.ioCtx(name);
    }

    @Test
    void unsupportedOperationsHaveUpstreamsErrors(@TempDir Path temp) {
        UpstreamCeph.require();
        createPool("appends");
        createPool("overwrites");
        command("osd pool set", "\"pool\":\"overwrites\",\"var\":\"allow_ec_overwrites\",\"val\":\"true\"");
        String conf = cluster.writeConf(temp).toString();
        Shell shell = new Shell(Map.of("CEPH_CONF", conf));

        assertThat(shell.run("/usr/bin/python3", "-c", PYTHON, conf, "appends", "overwrites")
                        .ok()
                        .out())
                .isEqualTo("""
                    overwrite: 95 0
                    aligned append: 0 0
                    unaligned append: 95 0
                    truncate: 95 0
                    truncate to 0: 95 0
                    zero: 95 0
                    writesame: 95 0
                    writefull: 0 0
                    setxattr: 0 0
                    lock: 0 0
                    omap set: 95 95
                    omap remove: 95 95
                    omap clear: 95 95
                    omap read: 0 0
                    """);
        assertThat(shell.run("rados -p appends bench 1 write -b 5000 -t 1".split(" "))
                        .ok()
                        .err())
                .contains("INFO: op_size has been rounded to 16384");
        assertThat(shell.run("rados -p overwrites bench 1 write -b 5000 -t 1".split(" "))
                        .ok()
                        .err())
                .doesNotContain("rounded");
    }

    @Test
    void appendsOfWholeStripesSurviveTheLossOfAnOsd() {
        IoCtx io = createPool("appends");
        ByteArrayOutputStream expected = new ByteArrayOutputStream();
        Random random = new Random(1);
        int[] lengths = {STRIPE, 3 * STRIPE, STRIPE + 100};
        for (int osd = 0; osd < lengths.length; osd++) {
            byte[] data = new byte[lengths[osd]];
            random.nextBytes(data);
            cluster.stopOsd(osd);
            io.append("o", data);
            expected.writeBytes(data);
            assertThat(io.read("o")).isEqualTo(expected.toByteArray());
            cluster.startOsd(osd);
            cluster.awaitHealthy();
        }
        cluster.stopOsd(5);
        assertThat(io.read("o")).isEqualTo(expected.toByteArray());
    }

    @Test
    void aPoolWithTooFewFailureDomainsWaitsForMore() throws Exception {
        command("osd out", "\"ids\":[\"3\",\"4\",\"5\"]");
        IoCtx io = createPool("data");
        CompletableFuture<?> write = io.async().writeFull(Bytes.of("o"), Bytes.of("data"));

        awaitPgs("incomplete");
        assertThat(write).isNotDone();

        command("osd in", "\"ids\":[\"3\",\"4\"]");
        write.get(1, TimeUnit.MINUTES);
        awaitPgs("active+undersized");

        command("osd in", "\"ids\":[\"5\"]");
        awaitPgs("active+clean");
        assertThat(io.read("o")).asString().isEqualTo("data");
    }

    /** Waits until the state of both PGs contains a text. */
    private void awaitPgs(String state) {
        long deadline = System.nanoTime() + Duration.ofMinutes(1).toNanos();
        while (true) {
            String groups = command("pg ls-by-pool", "\"poolstr\":\"data\"");
            if (groups.lines().filter(line -> line.contains(state)).count() == 2) {
                return;
            }
            assertThat(deadline - System.nanoTime())
                    .as("not %s: %s", state, groups)
                    .isPositive();
            LockSupport.parkNanos(Duration.ofMillis(50).toNanos());
        }
    }
}
