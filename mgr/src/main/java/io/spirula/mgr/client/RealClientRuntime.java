package io.spirula.mgr.client;

import io.spirula.common.config.Config;
import io.spirula.common.env.FutureWaiter;
import io.spirula.common.msgr.MessageRegistry;
import io.spirula.common.msgr.netty.NettyMessenger;
import io.spirula.common.msgr.netty.NettyReactor;
import io.spirula.librados.ClientBootstrap;
import io.spirula.librados.Rados;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.random.RandomGenerator;

/** The runtime of blocking clients outside the simulator. */
final class RealClientRuntime implements ClientRuntime {
    @Override
    public void execute(Runnable job) {
        Thread.startVirtualThread(job);
    }

    @Override
    public <T> T get(CompletableFuture<T> future, Duration timeout)
            throws ExecutionException, InterruptedException, TimeoutException {
        return FutureWaiter.REAL.get(future, timeout);
    }

    @Override
    public RandomGenerator random() {
        return new SecureRandom();
    }

    @Override
    public Rados connect(Config config) {
        return ClientBootstrap.connect(config);
    }

    @Override
    public Network network(String name) {
        NettyReactor reactor = NettyReactor.start(name);
        return new Network(reactor, NettyMessenger.factory(reactor, random(), MessageRegistry.CLIENTS), reactor::close);
    }
}
