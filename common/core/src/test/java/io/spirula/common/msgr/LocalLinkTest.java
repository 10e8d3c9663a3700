package io.spirula.common.msgr;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.auth.AuthSettings;
import io.spirula.common.auth.ConnectionMode;
import io.spirula.common.auth.CryptoKey;
import io.spirula.common.auth.EntityAuth;
import io.spirula.common.auth.KeyServer;
import io.spirula.common.auth.MonAuthClient;
import io.spirula.common.auth.MonAuthServer;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.DataBufferPool;
import io.spirula.common.encoding.PooledBuffer;
import io.spirula.common.msgr.local.LocalNetwork;
import io.spirula.common.types.EntityAddr;
import io.spirula.common.types.EntityId;
import io.spirula.common.types.EntityName;
import io.spirula.common.types.EntityType;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Tests two messengers of one process, which have agreed on the secure mode. */
class LocalLinkTest {
    private static final int MIB = 1 << 20;
    private final Random random = new Random(1);
    private final VirtualReactor reactor = new VirtualReactor();
    private final VirtualNetwork sockets = new VirtualNetwork(reactor, random);
    private final LocalNetwork network = new LocalNetwork();
    private final CryptoKey key = CryptoKey.generate(random, reactor.clock().now());
    private final Daemon sender = new Daemon(0, key, network, DataBufferPool.SHARED);
    private final Daemon receiver = new Daemon(1, key, network, DataBufferPool.SHARED);
    private final ByteBuffer memory = ByteBuffer.allocateDirect(MIB);
    private final CountDownLatch givenBack = new CountDownLatch(1);

    private final class Daemon {
        final CompletableFuture<Void> ended = new CompletableFuture<>();
        final List<Bytes> received = new ArrayList<>();
        final AsyncMessenger messenger;

        Daemon(int number, CryptoKey secret, LocalNetwork process, DataBufferPool buffers) {
            List<ConnectionMode> secure = List.of(ConnectionMode.SECURE);
            AuthSettings settings =
                    AuthSettings.of(EntityType.MON, "cephx", "cephx", "cephx").withMonModes(secure, secure, secure);
            KeyServer keys =
                    new KeyServer(name -> new EntityAuth(secret, Map.of("mon", "allow *")), random, reactor.clock());
            messenger = new AsyncMessenger(
                    reactor,
                    process.join(reactor, ended, sockets.transport()),
                    new EntityId(EntityType.MON, number),
                    MessengerOptions.of(ConnectionPolicy.LOSSLESS_PEER_REUSE).withLentData(buffers),
                    new MonAuthClient(settings, EntityName.parse("mon.a"), keys, random),
                    new MonAuthServer(settings, keys, () -> 1, () -> false, random),
                    random,
                    RawMessage::new);
            messenger.setDispatcher((connection, message) ->
                    received.add(((RawMessage) message).payload().data()));
            messenger.bind(EntityAddr.msgr2("127.0.0.1", 7000 + number, 0));
        }

        Connection to(Daemon other) {
            return messenger.connect(EntityType.MON, other.messenger.addrs());
        }

        void send(Daemon other, Bytes data) {
            to(other).send(RawMessage.of(5, Bytes.of("front"), data));
        }
    }

    private void deliver(Daemon to, Bytes data) {
        sender.send(to, data);
        reactor.run(Duration.ofSeconds(1));
    }

    private Bytes pooled() {
        return PooledBuffer.wrap(memory, null, givenBack::countDown);
    }

    @Test
    void theReceiverReadsTheSendersMemoryAndCannotChangeIt() {
        deliver(receiver, pooled());

        memory.put(7, (byte) 42);
        ByteBuffer view = PooledBuffer.view(receiver.received.get(0));
        assertThat(view.get(7)).isEqualTo((byte) 42);
        assertThat(view.isReadOnly()).isTrue();
        assertThat(sockets.deliveries).isZero();
    }

    @Test
    void aProbeLeavesTheSessionAlone() {
        List<Boolean> reached = new ArrayList<>();
        deliver(receiver, Bytes.of("first"));

        sender.messenger.probe(receiver.messenger.addrs().front(), reached::add);
        deliver(receiver, Bytes.of("second"));

        assertThat(reached).containsExactly(true);
        assertThat(receiver.received).containsExactly(Bytes.of("first"), Bytes.of("second"));
    }

    @Test
    void knownChecksumsArriveWithTheData() {
        Bytes data = pooled();
        int[] sums = data.sums();
        memory.put(7, (byte) 42);

        deliver(receiver, data);

        assertThat(receiver.received.get(0).sums()).isEqualTo(sums);
    }

    @Test
    void aBufferReturnsWhenBothHaveReleasedItHoweverOftenTheReceiverDoes() {
        Bytes data = pooled();
        PooledBuffer.retain(data);
        deliver(receiver, data);

        PooledBuffer.discard(receiver.received.get(0));
        PooledBuffer.discard(receiver.received.get(0));
        PooledBuffer.release(receiver.received.get(0));
        assertThat(givenBack.getCount()).isOne();

        PooledBuffer.release(data);
        assertThat(givenBack.getCount()).isZero();
    }

    @Test
    void aBufferOutlivesItsFailedSender() {
        deliver(receiver, pooled());

        sender.ended.complete(null);
        reactor.run(Duration.ofSeconds(1));

        assertThat(receiver.to(sender).isConnected()).isFalse();
        assertThat(givenBack.getCount()).isOne();
        assertThat(receiver.received).containsExactly(Bytes.zeros(MIB));
    }

    @Test
    void theBufferOfAFailedReceiverIsCollected() throws InterruptedException {
        deliver(receiver, pooled());
        PooledBuffer.retain(receiver.received.remove(0));

        receiver.ended.complete(null);
        System.gc();

        assertThat(givenBack.await(1, TimeUnit.MINUTES)).isTrue();
    }

    @Test
    void smallDataDoesNotKeepALargeBuffer() {
        deliver(receiver, pooled().slice(4096, 4096));

        assertThat(givenBack.getCount()).isZero();
        assertThat(receiver.received.get(0).backingArray()).hasSize(4096);
    }

    @Test
    void aMessengerWithoutAPoolGetsDataOnTheHeap() {
        Daemon plain = new Daemon(2, key, network, DataBufferPool.NONE);

        deliver(plain, pooled());

        assertThat(plain.received.get(0).isOnHeap()).isTrue();
        assertThat(givenBack.getCount()).isZero();
    }

    @Test
    void aWrongKeyIsRefused() {
        Daemon stranger =
                new Daemon(2, CryptoKey.generate(random, reactor.clock().now()), network, DataBufferPool.NONE);

        deliver(stranger, Bytes.of("secret"));

        assertThat(stranger.received).isEmpty();
    }

    @Test
    void anotherProcessIsReachedByASocket() {
        Daemon remote = new Daemon(2, key, new LocalNetwork(), DataBufferPool.NONE);

        deliver(remote, Bytes.of("far"));

        assertThat(remote.received).containsExactly(Bytes.of("far"));
        assertThat(sockets.deliveries).isPositive();
    }

    @Test
    void moreThanAWindowArrivesOnceAndInOrderOverLinksThatBreak() {
        List<Bytes> sent = new ArrayList<>();
        Bytes large = Bytes.zeros(3 * MIB);
        for (int i = 1; i <= 200; i++) {
            sent.add(large.slice(0, i + random.nextInt(3) * MIB));
            sender.send(receiver, sent.get(i - 1));
            if (random.nextInt(10) == 0) {
                reactor.execute((random.nextBoolean() ? sender.to(receiver) : receiver.to(sender))::breakLink);
                reactor.run(Duration.ofMillis(random.nextInt(400)));
            }
        }
        reactor.run(Duration.ofMinutes(1));

        assertThat(receiver.received).isEqualTo(sent);
    }
}
