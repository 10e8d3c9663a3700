package io.spirula.it.image;

import io.spirula.it.interop.UpstreamCluster;
import java.nio.file.Path;

/** Uses images together with librbd on upstream Ceph. */
public abstract class ImagesOnUpstream extends BesideLibrbdContract {
    private final UpstreamCluster cluster;

    protected ImagesOnUpstream(UpstreamCluster cluster) {
        this.cluster = cluster;
    }

    @Override
    Path startCluster(Path directory) {
        return cluster.conf();
    }

    @Override
    void stopCluster() {}
}
