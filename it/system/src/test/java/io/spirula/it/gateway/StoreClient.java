package io.spirula.it.gateway;

import io.spirula.common.msgr.netty.NettyReactor;
import io.spirula.librados.IoCtx;
import io.spirula.librados.Rados;
import io.spirula.librados.RadosBuilder;
import io.spirula.librados.RadosEnvironment;
import io.spirula.rgw.store.rados.RadosStore;
import io.spirula.rgw.store.rados.RadosStoreSettings;
import java.util.concurrent.TimeUnit;

/** A client of a cluster with the reactor on which stores run, like that of one gateway. */
final class StoreClient implements AutoCloseable {
    private final NettyReactor reactor = NettyReactor.start("gateway");
    private final RadosEnvironment environment = RadosEnvironment.on(reactor);
    final Rados rados;

    StoreClient(RadosBuilder client) {
        rados = client.environment(environment).connect();
    }

    RadosStore open(RadosStoreSettings settings) throws Exception {
        return RadosStore.open(rados, environment, settings).get(1, TimeUnit.MINUTES);
    }

    /** Removes all objects of the gateway's pools. */
    void clear() {
        for (String pool : rados.pools()) {
            if (pool.startsWith("default.rgw.")) {
                IoCtx io = rados.ioCtx(pool);
                io.withAllNamespaces()
                        .objects()
                        .forEach(object -> io.withNamespace(object.namespace()).remove(object.name()));
            }
        }
    }

    /** Ends everything at once, as if the gateway's process had been killed. */
    @Override
    public void close() {
        rados.close();
        reactor.close();
    }
}
