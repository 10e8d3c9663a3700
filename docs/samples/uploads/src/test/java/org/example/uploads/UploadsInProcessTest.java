package org.example.uploads;

import io.spirula.testing.InProcessCluster;
import io.spirula.testing.SpirulaCluster;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/** Runs the contract on a cluster inside this JVM. */
@SpirulaCluster
class UploadsInProcessTest extends UploadsContract {
    @TempDir
    private Path directory;

    @BeforeEach
    void writeConf(InProcessCluster cluster) throws Exception {
        cluster.writeConf(directory);
    }

    @Override
    Path conf() {
        return directory.resolve("ceph.conf");
    }
}
