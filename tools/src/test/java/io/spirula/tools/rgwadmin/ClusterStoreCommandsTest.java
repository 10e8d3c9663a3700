package io.spirula.tools.rgwadmin;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.encoding.Bytes;
import io.spirula.it.support.Tier;
import io.spirula.librados.AsyncIoCtx;
import io.spirula.librados.Rados;
import io.spirula.librados.ReadOperation;
import io.spirula.librados.WriteOperation;
import io.spirula.mgr.daemon.MgrDaemon;
import io.spirula.testing.rados.RadosCluster;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag(Tier.CI)
class ClusterStoreCommandsTest {
    private static final Bytes NOTICES = Bytes.of("notices");
    private static final Bytes RECORD = Bytes.of("format/0.3");

    private static String run(Path conf, String line) {
        ByteArrayOutputStream said = new ByteArrayOutputStream();
        PrintStream out = new PrintStream(said, true, UTF_8);
        int code = RadosgwAdmin.run(List.of((line + " --conf " + conf).split(" ")), Map.of(), out, out);
        assertThat(code).as(said.toString(UTF_8)).isZero();
        return said.toString(UTF_8);
    }

    @Test
    void finalizingLeavesAnEmptyStoreAloneAndCompletesAnInterruptedUpgrade(@TempDir Path directory) {
        try (RadosCluster cluster = RadosCluster.builder(MgrDaemon::factory)
                        .osds(1)
                        .option("osd pool default size", "1")
                        .start();
                Rados rados = cluster.connect()) {
            Path conf = cluster.writeConf(directory);
            run(conf, "upgrade finalize");
            assertThat(run(conf, "upgrade status")).contains("no gateway has used this cluster");
            run(conf, "user list");
            AsyncIoCtx control =
                    rados.async().ioCtx("default.rgw.control").join().async();
            control.operate(NOTICES, new WriteOperation().removeOmap(List.of(RECORD)))
                    .join();

            assertThat(run(conf, "upgrade finalize")).contains("(finalized)");

            ReadOperation read = new ReadOperation();
            var keys = read.omap(Bytes.EMPTY, RECORD, 1);
            assertThat(control.operate(NOTICES, read).join().get(keys).entries())
                    .containsKey(RECORD);
        }
    }
}
