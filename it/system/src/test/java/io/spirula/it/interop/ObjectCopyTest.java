package io.spirula.it.interop;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.encoding.Bytes;
import io.spirula.it.support.Tier;
import io.spirula.it.tier.SystemTest;
import io.spirula.librados.IoCtx;
import io.spirula.librados.Rados;
import io.spirula.testing.InProcessCluster;
import java.nio.file.Path;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that upstream Ceph's {@code rados cp}, which lets the OSDs copy, works between all placement groups and OSDs.
 */
@SystemTest
@Tag(Tier.CI)
class ObjectCopyTest {
    private static final int COPIES = 12;

    @Test
    void upstreamRadosCopiesObjectsFromOneOsdToOthers(@TempDir Path directory) {
        UpstreamCeph.require();
        try (InProcessCluster cluster = InProcessCluster.builder().osds(3).start();
                Rados rados = cluster.connect()) {
            Shell shell =
                    new Shell(Map.of("CEPH_CONF", cluster.writeConf(directory).toString()));
            shell.run("ceph", "osd", "pool", "create", "P", "16", "16").ok();
            IoCtx io = rados.ioCtx("P");
            byte[] data = new byte[9 << 20]; // more than one part
            new Random(1).nextBytes(data);
            Bytes source = Bytes.of("source");
            io.writeFull(source, Bytes.wrap(data));
            io.setXattr(source, "a", Bytes.of("1"));
            io.setOmap(source, Map.of(Bytes.of("k"), Bytes.of("v")));
            for (int i = 0; i < COPIES; i++) {
                shell.run("rados", "-p", "P", "cp", "source", "copy" + i).ok();
                Bytes copy = Bytes.of("copy" + i);
                assertThat(io.read("copy" + i)).isEqualTo(data);
                assertThat(io.xattrs(copy)).isEqualTo(Map.of(Bytes.of("a"), Bytes.of("1")));
                assertThat(io.omap(copy)).isEqualTo(Map.of(Bytes.of("k"), Bytes.of("v")));
            }
            Shell.Result missing = shell.run("rados", "-p", "P", "cp", "nothing", "copy0");
            assertThat(missing.code()).isNotZero();
            assertThat(missing.err()).contains("(2) No such file or directory");
        }
    }
}
