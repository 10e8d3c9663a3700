package io.spirula.it.gateway;

import io.spirula.it.interop.UpstreamCluster;
import io.spirula.librados.Rados;
import io.spirula.librados.RadosBuilder;

/** Runs the tests of the gateway's store on upstream Ceph. */
public abstract class RadosStoreOnUpstream extends RadosStoreContract {
    private final UpstreamCluster cluster;

    protected RadosStoreOnUpstream(UpstreamCluster cluster) {
        this.cluster = cluster;
    }

    @Override
    RadosBuilder administrator() {
        return Rados.builder().conf(cluster.conf());
    }
}
