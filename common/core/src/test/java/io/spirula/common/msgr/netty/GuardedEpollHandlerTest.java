package io.spirula.common.msgr.netty;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.netty.channel.IoEvent;
import io.netty.channel.IoEventLoop;
import io.netty.channel.IoRegistration;
import io.netty.channel.epoll.EpollIoHandle;
import io.netty.channel.epoll.EpollIoOps;
import io.netty.channel.unix.FileDescriptor;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class GuardedEpollHandlerTest {
    private final NettyReactor reactor = NettyReactor.start("epoll");
    private final List<FileDescriptor> descriptors = new ArrayList<>();

    @BeforeEach
    void needEpoll() {
        assumeTrue(reactor.usesEpoll());
    }

    @AfterEach
    void stop() throws Exception {
        reactor.close();
        reactor.loop().terminationFuture().await();
        for (FileDescriptor descriptor : descriptors) {
            descriptor.close();
        }
    }

    private FileDescriptor readablePipe() throws IOException {
        FileDescriptor[] ends = FileDescriptor.pipe();
        descriptors.addAll(List.of(ends));
        ends[1].write(ByteBuffer.allocateDirect(1), 0, 1);
        return ends[0];
    }

    private record Handle(FileDescriptor fd, Runnable ready) implements EpollIoHandle {
        @Override
        public void handle(IoRegistration registration, IoEvent event) {
            ready.run();
        }

        @Override
        public void close() {}
    }

    private IoRegistration register(FileDescriptor descriptor, Runnable ready) {
        return ((IoEventLoop) reactor.loop())
                .register(new Handle(descriptor, ready))
                .getNow();
    }

    private <T> T onReactor(Callable<T> task) throws Exception {
        return reactor.loop().submit(task).get();
    }

    @Test
    void aDescriptorThatHasWaitedForNothingCanWaitAgain() throws Exception {
        FileDescriptor pipe = readablePipe();
        CompletableFuture<String> event = new CompletableFuture<>();

        onReactor(() -> {
            IoRegistration registration = register(pipe, () -> event.complete("readable"));
            registration.submit(EpollIoOps.EPOLLIN);
            registration.submit(EpollIoOps.NONE);
            return registration.submit(EpollIoOps.EPOLLIN);
        });

        assertThat(event.get()).isEqualTo("readable");
    }

    @Test
    void theNextOwnerOfADescriptorDoesNotGetTheEventsOfTheLastOne() throws Exception {
        FileDescriptor first = readablePipe();
        FileDescriptor reused = readablePipe();
        List<String> events = new ArrayList<>();
        CompletableFuture<List<String>> afterTheBatch = new CompletableFuture<>();

        onReactor(() -> {
            IoRegistration lastOwner = register(reused, () -> events.add("last owner"));
            Runnable replace = () -> {
                if (lastOwner.cancel()) {
                    register(reused, () -> events.add("next owner")).submit(EpollIoOps.EPOLLOUT); // It never is.
                    reactor.execute(() -> afterTheBatch.complete(List.copyOf(events)));
                }
            };
            register(first, replace).submit(EpollIoOps.EPOLLIN); // The kernel reports both together, in this order.
            return lastOwner.submit(EpollIoOps.EPOLLIN);
        });

        assertThat(afterTheBatch.get()).isEmpty();
    }
}
