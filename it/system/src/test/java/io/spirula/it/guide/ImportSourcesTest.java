package io.spirula.it.guide;

import io.spirula.it.interop.Shell;
import io.spirula.it.interop.UpstreamCeph;
import io.spirula.it.interop.UpstreamCluster;
import io.spirula.it.interop.VstartCluster;
import io.spirula.it.support.Prerequisites;
import io.spirula.it.support.Tier;
import io.spirula.it.tier.InstalledPrograms;
import io.spirula.it.tier.SystemTest;
import io.spirula.testing.rados.FreePorts;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Imports several pages of objects from real servers. One key sorts right before a directory that fills more than a
 * page: SeaweedFS 4.18 leaves such a key out of its list of versions. MinIO and radosgw also get long histories, and
 * the requests of a last pass are counted.
 */
@SystemTest
@Tag(Tier.Nightly.IMPORTS)
class ImportSourcesTest {
    @TempDir
    Path temp;

    private void importFrom(String source, Path program, Path conf) {
        Prerequisites.installed("curl", "curl");
        new Shell(Map.of("BIN", VstartCluster.BIN.toString(), "SOURCE_CONF", conf.toString()))
                .run(
                        List.of(
                                "bash",
                                "src/test/resources/import-sources.sh",
                                source,
                                program.toString(),
                                temp.toString(),
                                Integer.toString(FreePorts.row(9))),
                        Duration.ofMinutes(10))
                .ok();
    }

    @ParameterizedTest
    @ValueSource(strings = {"minio", "weed", "garage"})
    void allObjectsArrive(String source) {
        importFrom(source, InstalledPrograms.fromConda(source), temp);
    }

    @Test
    void allObjectsOfCephsGatewayArrive() throws IOException {
        UpstreamCeph.require();
        Path radosgw = InstalledPrograms.unpacked("radosgw").resolve("bin/radosgw");
        try (UpstreamCluster ceph = UpstreamCluster.start(1, "")) {
            importFrom("radosgw", radosgw, ceph.conf());
        }
    }
}
