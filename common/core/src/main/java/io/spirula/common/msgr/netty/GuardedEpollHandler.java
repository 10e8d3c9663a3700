package io.spirula.common.msgr.netty;

import io.netty.channel.IoEvent;
import io.netty.channel.IoHandle;
import io.netty.channel.IoHandler;
import io.netty.channel.IoHandlerContext;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.IoOps;
import io.netty.channel.IoRegistration;
import io.netty.channel.epoll.EpollIoHandle;
import io.netty.channel.epoll.EpollIoOps;
import io.netty.channel.unix.FileDescriptor;

/**
 * Netty's handler for epoll, without two faults that it has in 4.2.18. Only its event loop's thread may use it.
 *
 * <ul>
 *   <li>Netty finds the socket of an event by the number of its descriptor. If a socket is closed during a batch of
 *       events, and a new one gets its number, the new one receives the old one's events.
 *   <li>Netty removes a socket from epoll when it waits for no event, and does not add it again. All later waits fail.
 * </ul>
 */
final class GuardedEpollHandler implements IoHandler {
    private final IoHandler epoll;

    /** The number of the current or last batch of events. */
    private long batch;

    private GuardedEpollHandler(IoHandler epoll) {
        this.epoll = epoll;
    }

    static IoHandlerFactory around(IoHandlerFactory epoll) {
        return executor -> new GuardedEpollHandler(epoll.newHandler(executor));
    }

    @Override
    public int run(IoHandlerContext context) {
        batch++;
        return epoll.run(context);
    }

    @Override
    public IoRegistration register(IoHandle handle) throws Exception {
        return new LastingRegistration(epoll.register(new LaterEvents((EpollIoHandle) handle)));
    }

    /** Passes on only the events that the kernel has reported after the registration. */
    @SuppressWarnings("try") // Netty declares that closing throws any exception.
    private final class LaterEvents implements EpollIoHandle {
        private final EpollIoHandle target;
        private final long batchOfRegistration = batch;

        LaterEvents(EpollIoHandle target) {
            this.target = target;
        }

        @Override
        public void handle(IoRegistration registration, IoEvent event) {
            if (batch != batchOfRegistration) {
                target.handle(registration, event);
            }
        }

        @Override
        public FileDescriptor fd() {
            return target.fd();
        }

        @Override
        public void registered() {
            target.registered();
        }

        @Override
        public void unregistered() {
            target.unregistered();
        }

        @Override
        public void close() throws Exception {
            target.close();
        }
    }

    /** A registration that stays in epoll until it is cancelled. */
    private record LastingRegistration(IoRegistration target) implements IoRegistration {
        @Override
        public long submit(IoOps events) {
            // Epoll reports errors and hang-ups even if nobody waits for them, but only once if it is edge-triggered.
            return target.submit(EpollIoOps.NONE.equals(events) ? EpollIoOps.EPOLLET : events);
        }

        @Override
        @SuppressWarnings("TypeParameterUnusedInFormals") // Netty's interface
        public <T> T attachment() {
            return target.attachment();
        }

        @Override
        public boolean isValid() {
            return target.isValid();
        }

        @Override
        public boolean cancel() {
            return target.cancel();
        }
    }

    @Override
    public void initialize() {
        epoll.initialize();
    }

    @Override
    public void prepareToDestroy() {
        epoll.prepareToDestroy();
    }

    @Override
    public void destroy() {
        epoll.destroy();
    }

    @Override
    public void wakeup() {
        epoll.wakeup();
    }

    @Override
    public boolean isCompatible(Class<? extends IoHandle> handleType) {
        return epoll.isCompatible(handleType);
    }
}
