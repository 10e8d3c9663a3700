package io.spirula.librados;

import io.spirula.common.env.FutureWaiter;
import io.spirula.common.env.Reactor;
import io.spirula.common.msgr.MessageRegistry;
import io.spirula.common.msgr.MessengerFactory;
import io.spirula.common.msgr.netty.NettyMessenger;
import io.spirula.common.msgr.netty.NettyReactor;
import java.security.SecureRandom;
import java.util.random.RandomGenerator;

/**
 * The reactor, the random source and the network of a client that shares them with its application. Such a client has
 * no thread of its own: its futures complete on the reactor, and the handlers of watches run there. Closing the client
 * leaves the reactor running.
 *
 * @see RadosBuilder#environment
 */
public final class RadosEnvironment {
    final MessengerFactory messengers;
    final FutureWaiter waiter;
    private final Reactor reactor;
    private final RandomGenerator random;

    RadosEnvironment(Reactor reactor, RandomGenerator random, MessengerFactory messengers) {
        this(reactor, random, messengers, FutureWaiter.REAL);
    }

    RadosEnvironment(Reactor reactor, RandomGenerator random, MessengerFactory messengers, FutureWaiter waiter) {
        this.waiter = waiter;
        this.reactor = reactor;
        this.random = random;
        this.messengers = messengers;
    }

    /**
     * {@return the environment of a client on an event loop of Netty and a real network}
     *
     * @param reactor the application's event loop
     */
    public static RadosEnvironment on(NettyReactor reactor) {
        RandomGenerator random = new SecureRandom();
        return new RadosEnvironment(reactor, random, NettyMessenger.factory(reactor, random, MessageRegistry.CLIENTS));
    }

    /** {@return the reactor on which the client runs} */
    public Reactor reactor() {
        return reactor;
    }

    /** {@return the client's source of random numbers} */
    public RandomGenerator random() {
        return random;
    }
}
