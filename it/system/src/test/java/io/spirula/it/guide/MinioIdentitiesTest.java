package io.spirula.it.guide;

import io.spirula.it.interop.Shell;
import io.spirula.it.interop.VstartCluster;
import io.spirula.it.support.Prerequisites;
import io.spirula.it.support.Tier;
import io.spirula.it.tier.InstalledPrograms;
import io.spirula.it.tier.SystemTest;
import io.spirula.testing.rados.FreePorts;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Moves a real MinIO with four drives by two commands, and compares the answers of both servers to each identity. */
@SystemTest
@Tag(Tier.Nightly.IMPORTS)
class MinioIdentitiesTest {
    @ParameterizedTest
    @ValueSource(strings = {"standalone", "server"})
    void eachIdentityIsAllowedAndDeniedAsOnMinio(String kind, @TempDir Path temp) {
        Prerequisites.installed("python3", "python3");
        new Shell(Map.of("BIN", VstartCluster.BIN.toString()))
                .run(
                        List.of(
                                "python3",
                                "src/test/resources/minio-identities.py",
                                kind,
                                InstalledPrograms.fromConda("minio")
                                        .resolveSibling("")
                                        .toString(),
                                temp.toString(),
                                Integer.toString(FreePorts.row(11))),
                        Duration.ofMinutes(9))
                .ok();
    }
}
