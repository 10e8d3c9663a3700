package io.spirula.it.image;

import io.spirula.it.support.Tier;
import io.spirula.it.tier.SystemTest;
import io.spirula.testing.InProcessCluster;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;

/** Uses images together with librbd on Spirula. */
@SystemTest
@Tag(Tier.CI)
class ImagesOnSpirulaTest extends BesideLibrbdContract {
    private final InProcessCluster cluster =
            InProcessCluster.builder().osds(1).poolPlacementGroups(4).start();

    @Override
    Path startCluster(Path directory) {
        return cluster.writeConf(directory);
    }

    @Override
    void stopCluster() {
        cluster.close();
    }
}
