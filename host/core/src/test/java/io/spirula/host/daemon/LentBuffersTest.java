package io.spirula.host.daemon;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.auth.AuthSettings;
import io.spirula.common.auth.CryptoKey;
import io.spirula.common.auth.EntityAuth;
import io.spirula.common.auth.KeyServer;
import io.spirula.common.auth.MonAuthClient;
import io.spirula.common.auth.MonAuthServer;
import io.spirula.common.config.Config;
import io.spirula.common.daemon.DaemonOwner;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.DataBufferPool;
import io.spirula.common.encoding.PooledBuffer;
import io.spirula.common.message.Message;
import io.spirula.common.message.MessageType;
import io.spirula.common.msgr.ConnectionPolicy;
import io.spirula.common.msgr.MessageRegistry;
import io.spirula.common.msgr.Messenger;
import io.spirula.common.msgr.MessengerOptions;
import io.spirula.common.msgr.netty.NettyReactor;
import io.spirula.common.types.EntityAddr;
import io.spirula.common.types.EntityId;
import io.spirula.common.types.EntityName;
import io.spirula.common.types.EntityType;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests a hosted daemon that fails while it has buffers in common with another one. */
class LentBuffersTest {
    private static final int MIB = 1 << 20;
    private static final Duration PATIENCE = Duration.ofSeconds(20);
    private static final MessageType<Data> DATA =
            new MessageType<>(30_000, "Data", 1, 1, (data, out) -> out.data(data.bytes), in -> new Data(in.data()));

    private final Random random = new Random(1);
    private final CryptoKey key = CryptoKey.generate(random, Instant.now());
    private final List<Supervisor> supervisors = new ArrayList<>();
    private final Semaphore arrivals = new Semaphore(0);
    private final BlockingQueue<Daemon> runs = new LinkedBlockingQueue<>();

    private record Data(Bytes bytes) implements Message {
        @Override
        public MessageType<Data> type() {
            return DATA;
        }
    }

    /** One run of a daemon that retains all data that it receives. */
    private record Daemon(NettyReactor reactor, Messenger messenger, List<Bytes> held) {}

    private void serve(DaemonOwner owner, int number) throws InterruptedException {
        NettyReactor reactor = owner.startReactor("reactor");
        AuthSettings settings = AuthSettings.of(EntityType.MON, "cephx", "cephx", "cephx");
        KeyServer keys = new KeyServer(_ -> new EntityAuth(key, Map.of("mon", "allow *")), random, reactor.clock());
        Messenger messenger = owner.messengers(
                        reactor, random, MessageRegistry.CLIENTS.with(MessageRegistry.sentBy(DATA, EntityType.MON)))
                .make(
                        new EntityId(EntityType.MON, number),
                        MessengerOptions.of(ConnectionPolicy.LOSSLESS_PEER_REUSE)
                                .withLentData(DataBufferPool.SHARED),
                        new MonAuthClient(settings, EntityName.parse("mon.a"), keys, random),
                        new MonAuthServer(settings, keys, () -> 1, () -> false, random));
        List<Bytes> held = new ArrayList<>();
        messenger.setDispatcher((_, message) -> {
            held.add(((Data) message).bytes);
            PooledBuffer.retain(held.getLast());
            arrivals.release();
        });
        messenger.bind(EntityAddr.msgr2("127.0.0.1", 0, 0));
        runs.add(new Daemon(reactor, messenger, held));
        owner.awaitStop(Config.defaults(), reactor);
    }

    private Daemon start(int number) throws InterruptedException {
        supervisors.add(Supervisor.start(
                "mon." + number,
                () -> new HostedDaemon("host", Set.of(IllegalStateException.class), MIB),
                owner -> serve(owner, number)));
        return runs.take();
    }

    @AfterEach
    void stop() throws InterruptedException {
        assertThat(Supervisor.stop(supervisors, PATIENCE)).isTrue();
    }

    /** Sends zeros in a buffer that gets other contents when it returns. */
    private void lend(Daemon from, Daemon to, CountDownLatch returned) throws InterruptedException {
        ByteBuffer memory = ByteBuffer.allocateDirect(MIB);
        Bytes bytes = PooledBuffer.wrap(memory, null, () -> {
            memory.put(0, (byte) 1);
            returned.countDown();
        });
        from.reactor.execute(() ->
                from.messenger.connect(EntityType.MON, to.messenger.addrs()).send(new Data(bytes)));
        assertThat(arrivals.tryAcquire(PATIENCE.toSeconds(), TimeUnit.SECONDS)).isTrue();
    }

    /** Runs the daemon that fails. The test has no reference to it afterwards. */
    private void exchangeAndFail(Daemon survivor, CountDownLatch borrowed, CountDownLatch lent)
            throws InterruptedException {
        Daemon failing = start(1);
        lend(survivor, failing, borrowed);
        lend(failing, survivor, lent);
        System.gc(); // No young collection finds the buffers from now on.
        assertThat(borrowed.getCount()).isOne();
        failing.reactor.execute(() -> {
            throw new IllegalStateException("an invariant");
        });
    }

    @Test
    void aFailedDaemonReturnsWhatItBorrowedAndLeavesIntactWhatItLent() throws InterruptedException {
        Daemon survivor = start(0);
        CountDownLatch borrowed = new CountDownLatch(1);
        CountDownLatch lent = new CountDownLatch(1);

        exchangeAndFail(survivor, borrowed, lent);

        assertThat(borrowed.await(PATIENCE.toSeconds(), TimeUnit.SECONDS)).isTrue();
        assertThat(lent.getCount()).isOne();
        assertThat(PooledBuffer.directView(survivor.held.getFirst())).isEqualTo(ByteBuffer.allocate(MIB));
    }
}
