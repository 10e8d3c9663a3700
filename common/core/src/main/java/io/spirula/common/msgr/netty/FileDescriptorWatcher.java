package io.spirula.common.msgr.netty;

import io.netty.channel.IoEvent;
import io.netty.channel.IoEventLoop;
import io.netty.channel.IoRegistration;
import io.netty.channel.epoll.EpollIoHandle;
import io.netty.channel.epoll.EpollIoOps;
import io.netty.channel.unix.FileDescriptor;
import io.netty.util.concurrent.Future;
import io.spirula.common.env.Reactor;
import java.util.concurrent.RejectedExecutionException;

/** Makes a reactor wait for a file descriptor together with its sockets. Only the reactor's thread may use it. */
public final class FileDescriptorWatcher implements AutoCloseable {
    private final IoRegistration registration;

    private FileDescriptorWatcher(IoRegistration registration) {
        this.registration = registration;
    }

    /** Returns whether a reactor can watch file descriptors. */
    public static boolean isPossible(Reactor reactor) {
        return reactor instanceof NettyReactor netty && netty.usesEpoll();
    }

    /**
     * Runs {@code readable} on the reactor whenever the file descriptor is readable. The caller still owns the
     * descriptor.
     *
     * @param reactor a reactor for which {@link #isPossible} holds
     */
    public static FileDescriptorWatcher start(Reactor reactor, int descriptor, Runnable readable) {
        NettyReactor netty = (NettyReactor) reactor;
        Future<IoRegistration> registered = ((IoEventLoop) netty.loop())
                .register(new EpollReadHandle(netty, new FileDescriptor(descriptor), readable));
        IoRegistration registration = registered.syncUninterruptibly().getNow(); // complete, on the loop's own thread
        registration.submit(EpollIoOps.EPOLLIN);
        return new FileDescriptorWatcher(registration);
    }

    private record EpollReadHandle(NettyReactor reactor, FileDescriptor fd, Runnable readable)
            implements EpollIoHandle {
        @Override
        public void handle(IoRegistration registration, IoEvent event) {
            try {
                if (!reactor.isAborted()) {
                    readable.run();
                }
            } catch (Throwable failure) {
                reactor.failed(failure);
            }
        }

        @Override
        public void close() {}
    }

    @Override
    public void close() {
        try {
            registration.cancel();
        } catch (RejectedExecutionException e) {
            // The reactor has ended, and its registrations with it.
        }
    }
}
