package io.spirula.it.image;

import io.spirula.it.interop.UpstreamCluster;
import io.spirula.it.tier.SystemTier;
import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** Uses images together with librbd on upstream Ceph. */
@SystemTier
class ImagesOnUpstreamTest extends BesideLibrbdContract {
    private @Nullable UpstreamCluster cluster;

    @Override
    Path startCluster(Path directory) throws IOException {
        cluster = UpstreamCluster.start(2, "paxos propose interval = 0.01\npaxos min wait = 0.005");
        return cluster.conf();
    }

    @Override
    void stopCluster() {
        if (cluster != null) {
            cluster.close();
        }
    }
}
