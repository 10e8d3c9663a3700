package io.spirula.it.image;

import io.spirula.it.tier.SystemTier;
import io.spirula.testing.InProcessCluster;
import java.nio.file.Path;

/** Uses images together with librbd on Spirula. */
@SystemTier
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
