package org.example.uploads;

import io.spirula.testing.containers.ContainerCluster;
import java.nio.file.Path;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/** Runs the contract on containers of the image that the system property spirula.image names. */
@EnabledIfSystemProperty(named = "spirula.image", matches = ".+")
class UploadsOnContainersTest extends UploadsContract {
    @AutoClose
    private ContainerCluster cluster;

    @BeforeEach
    void startCluster() throws Exception {
        cluster = ContainerCluster.builder()
                .image(System.getProperty("spirula.image"))
                .monitors(1)
                .osds(1)
                .start();
    }

    @Override
    Path conf() throws Exception {
        return cluster.conf();
    }
}
