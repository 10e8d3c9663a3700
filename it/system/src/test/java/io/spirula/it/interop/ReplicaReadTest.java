package io.spirula.it.interop;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.encoding.Bytes;
import io.spirula.it.support.Tier;
import io.spirula.it.tier.SystemTest;
import io.spirula.librados.Rados;
import io.spirula.testing.InProcessCluster;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that an upstream client gets current data when it lets any replica answer. */
@SystemTest
@Tag(Tier.CI)
class ReplicaReadTest {
    private static final String SCRIPT = """
            import rados, sys
            with rados.Rados(conffile=sys.argv[1]) as cluster, cluster.open_ioctx('P') as io:
                for i in range(20):
                    for flag in (1, 2):  # LIBRADOS_OPERATION_BALANCE_READS, LIBRADOS_OPERATION_LOCALIZE_READS
                        with rados.ReadOpCtx() as op:
                            pairs, _ = io.get_omap_vals(op, '', '', 10)
                            io.operate_read_op(op, 'object%d' % i, flag)
                            assert dict(pairs) == {'k': b'%d' % i}
            """;

    @Test
    void balancedAndLocalizedReadsAreAnswered(@TempDir Path directory) {
        UpstreamCeph.require();
        try (InProcessCluster cluster = InProcessCluster.builder().osds(3).start();
                Rados rados = cluster.connect()) {
            String conf = cluster.writeConf(directory).toString();
            Shell shell = new Shell(Map.of("CEPH_CONF", conf));
            shell.run("ceph", "osd", "pool", "create", "P", "16", "16").ok();
            for (int i = 0; i < 20; i++) {
                rados.ioCtx("P").setOmap(Bytes.of("object" + i), Map.of(Bytes.of("k"), Bytes.of("" + i)));
            }
            Shell.Result read = shell.run("timeout", "30", "/usr/bin/python3", "-c", SCRIPT, conf);
            assertThat(read.code()).as(read.toString()).isZero();
        }
    }
}
