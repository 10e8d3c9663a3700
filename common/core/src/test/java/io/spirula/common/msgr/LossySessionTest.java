package io.spirula.common.msgr;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.auth.AuthSettings;
import io.spirula.common.auth.CephxClientAuthenticator;
import io.spirula.common.auth.CryptoKey;
import io.spirula.common.auth.EntityAuth;
import io.spirula.common.auth.KeyServer;
import io.spirula.common.auth.Keyring;
import io.spirula.common.auth.MonAuthClient;
import io.spirula.common.auth.MonAuthServer;
import io.spirula.common.auth.ServiceAuthServer;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.message.Message;
import io.spirula.common.message.MessageType;
import io.spirula.common.message.Payload;
import io.spirula.common.message.cephfs.RankMessage;
import io.spirula.common.message.mon.MonMapMessage;
import io.spirula.common.types.EntityAddr;
import io.spirula.common.types.EntityAddrs;
import io.spirula.common.types.EntityId;
import io.spirula.common.types.EntityName;
import io.spirula.common.types.EntityType;
import io.spirula.crush.CrushFeatures;
import io.spirula.it.support.Tier;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.function.BiFunction;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests a client's lossy sessions with a server: they end with their link, and both dispatchers are notified. */
class LossySessionTest {
    private static final EntityAddr SERVER = EntityAddr.msgr2("127.0.0.1", 7000, 0);
    private static final EntityName NAME = EntityName.client("admin");
    private static final int THROTTLE = 10_000;
    /** The limit of held requests and unread replies together. */
    private static final int MEMORY = 90_000;

    private static final int HELD_MESSAGES = 20;

    private final Random random = new Random(9);
    private final VirtualReactor reactor = new VirtualReactor();
    private final VirtualNetwork network = new VirtualNetwork(reactor, random);
    private final CryptoKey key = CryptoKey.generate(random, reactor.clock().now());
    private final KeyServer keys =
            new KeyServer(name -> new EntityAuth(key, Map.of("mon", "allow *")), random, reactor.clock());
    private final List<Connection> connections = new ArrayList<>();
    private final Log clientLog = new Log(false);
    private final Log serverLog = new Log(true);

    /** Records the events of a dispatcher, and holds messages if the test wants it. */
    private static final class Log implements Dispatcher {
        final boolean holding;
        final List<String> events = new ArrayList<>();
        final List<Runnable> releases = new ArrayList<>();
        int messages;
        int replyBytes;
        final List<Connection> accepted = new ArrayList<>();

        Log(boolean holding) {
            this.holding = holding;
        }

        @Override
        public void dispatch(Connection connection, Message message) {
            messages++;
            if (replyBytes > 0) {
                connection.send(message(replyBytes));
            } else if (holding) {
                int held = connection.hold(0);
                releases.add(() -> connection.release(held));
            }
        }

        @Override
        public void denied(Connection connection, MessageType<?> type) {
            events.add("denied " + type);
        }

        @Override
        public void connected(Connection connection) {
            events.add("connected");
        }

        @Override
        public void accepted(Connection connection) {
            accepted.add(connection);
            events.add("accepted " + connection.peerId());
        }

        @Override
        public void reset(Connection connection) {
            events.add("reset");
        }

        @Override
        public void refused(Connection connection) {
            events.add("refused");
        }
    }

    @BeforeEach
    void rotateTheKeys() {
        keys.setRotating(Objects.requireNonNull(keys.dueRotation()));
    }

    private AsyncMessenger client(Keyring keyring) {
        return client(NAME, keyring, random);
    }

    /** @param nonces determines the address that the client states */
    private AsyncMessenger client(EntityName name, Keyring keyring, Random nonces) {
        CephxClientAuthenticator auth = new CephxClientAuthenticator(
                AuthSettings.defaults(EntityType.CLIENT),
                name,
                keyring,
                CephxClientAuthenticator.CLIENT_SERVICES,
                random,
                reactor.clock());
        AsyncMessenger messenger = new AsyncMessenger(
                reactor,
                network.transport(),
                new EntityId(EntityType.CLIENT, -1),
                MessengerOptions.client(),
                auth,
                new ServiceAuthServer(AuthSettings.defaults(EntityType.CLIENT), keys, random),
                nonces,
                RawMessage::new);
        messenger.setDispatcher(clientLog);
        return messenger;
    }

    private AsyncMessenger server(BiFunction<EntityType, Payload, Message> decoder) {
        return server(decoder, MEMORY);
    }

    private AsyncMessenger server(BiFunction<EntityType, Payload, Message> decoder, long memory) {
        AuthSettings settings = AuthSettings.defaults(EntityType.MON);
        MessengerOptions options =
                MessengerOptions.mon().withHeldMax(THROTTLE, HELD_MESSAGES).withUnreadMax(memory - THROTTLE);
        AsyncMessenger messenger = new AsyncMessenger(
                reactor,
                network.transport(),
                new EntityId(EntityType.MON, 0),
                options,
                new MonAuthClient(settings, EntityName.parse("mon.a"), keys, random),
                new MonAuthServer(settings, keys, () -> 4711, () -> false, random),
                random,
                decoder);
        messenger.setDispatcher(serverLog);
        messenger.bind(SERVER);
        return messenger;
    }

    private Connection connect(AsyncMessenger client) {
        Connection connection = client.connect(EntityType.MON, EntityAddrs.of(SERVER));
        connections.add(connection);
        reactor.run(Duration.ofSeconds(2));
        return connection;
    }

    private static RawMessage message(int size) {
        return RawMessage.of(60000, Bytes.EMPTY, Bytes.zeros(size));
    }

    @Test
    void aClientIsKnownByTheNumberThatItWasGiven() {
        server(RawMessage::new);
        AsyncMessenger client = client(Keyring.of(NAME, key));
        assertThat(connect(client).isConnected()).isTrue();
        assertThat(serverLog.events).containsExactly("accepted client.4711");
        assertThat(client.self()).isEqualTo(new EntityId(EntityType.CLIENT, 4711));
    }

    @Test
    void aMonitorTakesOnlySmallFrontsFromClients() {
        server(RawMessage::new);
        Connection connection = connect(client(Keyring.of(NAME, key)));
        connection.send(RawMessage.of(60000, Bytes.zeros((4 << 20) + 1), Bytes.EMPTY));
        reactor.run(Duration.ofSeconds(5));
        assertThat(connection.isClosed()).isTrue();
        assertThat(serverLog.messages).isZero();
    }

    @Test
    void aBrokenLinkResetsBothSidesAndTheNextConnectionIsANewOne() {
        server(RawMessage::new);
        AsyncMessenger client = client(Keyring.of(NAME, key));
        Connection first = connect(client);
        network.breakAll();
        reactor.run(Duration.ofSeconds(1));
        assertThat(first.isClosed()).isTrue();
        assertThat(clientLog.events).containsExactly("connected", "reset");
        assertThat(serverLog.events).containsExactly("accepted client.4711", "reset");
        assertThat(connect(client)).isNotSameAs(first);
        assertThat(clientLog.events).endsWith("connected");
    }

    @Test
    void aRefusedConnectionSaysSoAndIsReset() {
        assertThat(connect(client(Keyring.of(NAME, key))).isClosed()).isTrue();
        assertThat(clientLog.events).containsExactly("refused", "reset");
    }

    @Test
    void aWrongKeyIsResetAndNothingIsAccepted() {
        server(RawMessage::new);
        CryptoKey wrong = CryptoKey.generate(random, reactor.clock().now());
        assertThat(connect(client(Keyring.of(NAME, wrong))).isClosed()).isTrue();
        assertThat(clientLog.events).containsExactly("reset");
        assertThat(serverLog.events).isEmpty();
    }

    @Test
    void aClientWithoutARequiredFeatureIsNotAccepted() {
        AsyncMessenger server = server(RawMessage::new);
        server.requireFeatures(1L << 62);
        assertThat(connect(client(Keyring.of(NAME, key))).isClosed()).isTrue();
        assertThat(serverLog.events).isEmpty();

        server.requireFeatures(CrushFeatures.MSR);
        assertThat(connect(client(Keyring.of(NAME, key))).isConnected()).isTrue();
    }

    @Test
    void anUnknownMessageTypeEndsTheSession() {
        server(MessageRegistry.CLIENTS::decodeFrom);
        Connection connection = connect(client(Keyring.of(NAME, key)));
        connection.send(message(10));
        reactor.run(Duration.ofSeconds(1));
        assertThat(connection.isClosed()).isTrue();
        assertThat(serverLog.events).endsWith("reset");
        assertThat(serverLog.messages).isZero();
    }

    @Test
    void aMessageThatThePeerMayNotSendIsReportedAndEndsTheSession() {
        server(MessageRegistry.CLIENTS::decodeFrom);
        connect(client(Keyring.of(NAME, key))).send(new RankMessage(Bytes.EMPTY));
        reactor.run(Duration.ofSeconds(1));
        assertThat(serverLog.events).endsWith("denied " + RankMessage.TYPE, "reset");
        assertThat(serverLog.messages).isZero();
    }

    @Test
    void heldBytesStopTheReadingUntilTheyAreReleased() {
        server(RawMessage::new);
        Connection connection = connect(client(Keyring.of(NAME, key)));
        for (int i = 0; i < 100; i++) {
            connection.send(message(THROTTLE / 3));
        }
        reactor.run(Duration.ofSeconds(5));
        assertThat(serverLog.messages).isBetween(3, 4);
        while (!serverLog.releases.isEmpty()) {
            serverLog.releases.remove(0).run();
            reactor.run(Duration.ofSeconds(1));
        }
        assertThat(serverLog.messages).isEqualTo(100);
    }

    @Test
    void aClientWaitsWhileTooManyMessagesAreHeldHoweverSmall() {
        server(RawMessage::new);
        Connection connection = connect(client(Keyring.of(NAME, key)));
        for (int i = 0; i < 100; i++) {
            connection.send(message(1));
        }
        reactor.run(Duration.ofSeconds(5));
        assertThat(serverLog.messages).isEqualTo(HELD_MESSAGES);
        for (int i = 1; i <= 80; i++) {
            serverLog.releases.remove(0).run();
            reactor.run(Duration.ofSeconds(1));
            assertThat(serverLog.messages).isEqualTo(HELD_MESSAGES + i);
        }
    }

    @Test
    void whatAClientHadHeldIsRoomForOthersOnceItIsReleased() {
        server(RawMessage::new);
        Connection first = connect(client(Keyring.of(NAME, key)));
        Connection second = connect(client(Keyring.of(NAME, key)));
        for (int i = 0; i < HELD_MESSAGES; i++) {
            first.send(message(1));
        }
        reactor.run(Duration.ofSeconds(1));
        first.close();
        reactor.run(Duration.ofSeconds(1));
        second.send(message(1));
        reactor.run(Duration.ofSeconds(1));
        assertThat(serverLog.messages).isEqualTo(HELD_MESSAGES);
        serverLog.releases.remove(0).run();
        reactor.run(Duration.ofSeconds(1));
        assertThat(serverLog.messages).isEqualTo(HELD_MESSAGES + 1);
    }

    @Test
    void aClientThatReadsSlowlyIsHeldBackAndGetsEveryReplyInTheEnd() {
        network.windowBytes = 1000;
        serverLog.replyBytes = THROTTLE / 4;
        server(RawMessage::new);
        Connection connection = connect(client(Keyring.of(NAME, key)));
        network.setClientsRead(false);
        for (int i = 0; i < 100; i++) {
            connection.send(message(1));
        }
        reactor.run(Duration.ofSeconds(2));
        assertThat(serverLog.messages).isEqualTo(4);
        network.setClientsRead(true);
        reactor.run(Duration.ofSeconds(10));
        assertThat(clientLog.messages).isEqualTo(100);
        assertThat(serverLog.events).hasSize(1);
    }

    @Test
    void aClientIsServedHoweverManyOthersReadSlowly() {
        network.windowBytes = 1000;
        serverLog.replyBytes = THROTTLE / 20;
        server(RawMessage::new);
        for (int i = 0; i < 20; i++) {
            connect(client(Keyring.of(NAME, key)));
        }
        network.slowDownClients(1000);
        for (Connection slow : connections) {
            for (int i = 0; i < 1000; i++) {
                slow.send(message(1));
            }
        }
        Log fastLog = new Log(false);
        AsyncMessenger fast = client(Keyring.of(NAME, key));
        fast.setDispatcher(fastLog);
        Connection connection = connect(fast);
        for (int i = 1; i <= 60; i++) {
            int slowReplies = clientLog.messages;
            connection.send(message(1));
            reactor.run(Duration.ofSeconds(1));
            assertThat(fastLog.messages).isEqualTo(i);
            assertThat(clientLog.messages).isGreaterThan(slowReplies);
        }
        assertThat(serverLog.events).as("nobody is cut off").hasSize(21).doesNotContain("reset");
    }

    @Test
    void theClientWithTheMostUnreadBytesIsCutOffWhenTheyFillTheMemory() {
        network.windowBytes = 1000;
        server(RawMessage::new);
        for (int i = 0; i < 9; i++) {
            connect(client(Keyring.of(NAME, key)));
        }
        network.setClientsRead(false);
        Connection greedy = connections.get(2);
        serverLog.replyBytes = MEMORY / 3;
        greedy.send(message(1));
        reactor.run(Duration.ofSeconds(1));
        serverLog.replyBytes = MEMORY / 9;
        List<Connection> others = connections.stream().filter(c -> c != greedy).toList();
        for (int i = 0; i < others.size(); i++) {
            assertThat(greedy.isClosed()).isEqualTo(i >= 6);
            others.get(i).send(message(1));
            reactor.run(Duration.ofSeconds(1));
        }
        assertThat(serverLog.messages).isEqualTo(9);
        assertThat(others).noneMatch(Connection::isClosed);
    }

    @Test
    void heldRequestsCountForTheClientThatSentThem() {
        network.windowBytes = 1000;
        server(RawMessage::new);
        Connection slow = connect(client(Keyring.of(NAME, key)));
        Connection writer = connect(client(Keyring.of(NAME, key)));
        network.setClientsRead(false);
        serverLog.replyBytes = MEMORY / 2;
        slow.send(message(1));
        reactor.run(Duration.ofSeconds(1));
        serverLog.replyBytes = 0;
        for (int i = 0; i < 10; i++) {
            writer.send(message(THROTTLE / 10));
        }
        reactor.run(Duration.ofSeconds(1));
        assertThat(serverLog.releases).as("an eighth of the free memory").hasSize(5);
        while (!serverLog.releases.isEmpty()) {
            serverLog.releases.remove(0).run();
            reactor.run(Duration.ofSeconds(1));
        }
        assertThat(serverLog.messages).isEqualTo(11);
    }

    @Test
    void aKeepaliveIsAnswered() {
        server(RawMessage::new);
        Connection connection = connect(client(Keyring.of(NAME, key)));
        long before = connection.lastKeepaliveAckNanos();
        connection.sendKeepalive();
        reactor.run(Duration.ofSeconds(1));
        assertThat(connection.lastKeepaliveAckNanos()).isGreaterThan(before);
    }

    @Test
    void aMessageThatOnlyDaemonsSendEndsAClientsSession() {
        server(MessageRegistry.CLIENTS::decodeFrom);
        Connection connection = connect(client(Keyring.of(NAME, key)));

        connection.send(new MonMapMessage(Bytes.EMPTY));
        reactor.run(Duration.ofSeconds(1));

        assertThat(serverLog.messages).isZero();
        assertThat(connection.isClosed()).isTrue();
    }

    @Test
    void aClientCannotChooseItsNumber() {
        server(RawMessage::new);
        AsyncMessenger client = client(Keyring.of(NAME, key));
        client.setSelf(new EntityId(EntityType.CLIENT, 1));

        connect(client);

        assertThat(serverLog.events).containsExactly("accepted client.4711");
    }

    @ParameterizedTest
    @CsvSource({"1, true", "2, false"})
    void anOsdHasTheNumberOfItsKey(int stated, boolean accepted) {
        server(RawMessage::new);
        EntityName name = EntityName.parse("osd.1");
        AsyncMessenger osd = client(name, Keyring.of(name, key), random);
        osd.setSelf(new EntityId(EntityType.OSD, stated));

        assertThat(connect(osd).isConnected()).isEqualTo(accepted);
    }

    @ParameterizedTest
    @CsvSource({"admin, true", "other, false"})
    void onlyTheSameUserReplacesTheSessionOfAnAddress(String user, boolean replaces) {
        server(RawMessage::new);
        Connection first = connect(client(NAME, Keyring.of(NAME, key), new Random(1)));
        EntityName name = EntityName.client(user);

        Connection second = connect(client(name, Keyring.of(name, key), new Random(1)));

        assertThat(second.isConnected()).isTrue();
        assertThat(first.isClosed()).isEqualTo(replaces);
    }

    @Test
    void aClientsSessionIsNeverTakenForOneWithADaemon() {
        AsyncMessenger server = server(RawMessage::new);
        AsyncMessenger client = client(Keyring.of(NAME, key));
        client.bind(SERVER.withPort(7001));
        assertThat(connect(client).isConnected()).isTrue();

        assertThat(server.connect(EntityType.MON, client.addrs()).peerType()).isEqualTo(EntityType.MON);
    }

    private Connection connectAs(String user) {
        EntityName name = EntityName.client(user);
        return connect(client(name, Keyring.of(name, key), random));
    }

    private void send(Connection connection, int bytes) {
        connection.send(message(bytes));
        reactor.run(Duration.ofMillis(50));
    }

    @ParameterizedTest
    @CsvSource({"1, 20", "4000, 3", "50000, 1"})
    void aKeyIsServedWhileTheConnectionsOfAnotherFillTheLimits(int bytes, int held) {
        server(RawMessage::new);
        for (int i = 0; i < 30; i++) {
            send(connectAs("greedy"), bytes);
        }
        assertThat(serverLog.messages).isEqualTo(held);
        send(connectAs("modest"), 1);
        assertThat(serverLog.messages).isEqualTo(held + 1);
    }

    @Test
    void aKeyHasOnlySoManyConnections() {
        server(RawMessage::new);
        for (int i = 0; i < 70; i++) {
            connectAs("greedy");
        }
        assertThat(connections).filteredOn(Connection::isConnected).hasSize(64);
        assertThat(connectAs("modest").isConnected()).isTrue();
        connections.getFirst().close();
        assertThat(connectAs("greedy").isConnected()).isTrue();
    }

    @Test
    void anIncompleteFrameCountsUntilItsDeadline() {
        server(RawMessage::new);
        Connection stalled = connectAs("a");
        Connection next = connectAs("a");
        network.flushedBytesMax = 100;
        send(stalled, THROTTLE);
        network.flushedBytesMax = Integer.MAX_VALUE;
        send(next, 1);
        assertThat(serverLog.messages).isZero();
        reactor.run(Duration.ofMinutes(3));
        assertThat(stalled.isClosed()).isTrue();
        assertThat(serverLog.messages).isOne();
    }

    @Test
    void theOldestHandshakesMakeRoomForANewOne() {
        server(RawMessage::new);
        network.flushedBytesMax = 0;
        for (int i = 0; i < 4200; i++) {
            connections.add(client(Keyring.of(NAME, key)).connect(EntityType.MON, EntityAddrs.of(SERVER)));
        }
        reactor.run(Duration.ofSeconds(1));
        assertThat(connections.stream().filter(c -> !c.isClosed()).count()).isEqualTo(4096);
        network.flushedBytesMax = Integer.MAX_VALUE;
        assertThat(connectAs("a").isConnected()).isTrue();
    }

    @ParameterizedTest
    @CsvSource({"a, 2", "b, 1"})
    void anExpensiveRequestPausesItsKeyIfAnotherIsActive(String secondUser, int served) {
        server(RawMessage::new);
        Connection first = connectAs("a");
        Connection second = connectAs(secondUser);
        serverLog.accepted.getFirst().newRequestCost().work(40 << 20);
        send(first, 1);
        send(second, 1);
        assertThat(serverLog.messages).isEqualTo(served);
        reactor.run(Duration.ofSeconds(2));
        assertThat(serverLog.messages).isEqualTo(2);
    }

    @Test
    void aCopyThatUsesUpTheMemoryDoesNotStopTheWriteThatItWaitsFor() {
        server(RawMessage::new);
        connectAs("a");
        Connection client = serverLog.accepted.getFirst();
        RequestCostAccount copy = client.newRequestCost();
        RequestCostAccount laterCopy = client.newRequestCost();
        RequestCostAccount write = client.newRequestCost();
        copy.dependOnAnotherObject();
        laterCopy.dependOnAnotherObject();
        copy.allocate(MEMORY);
        write.allocate(1);

        assertThat(List.of(copy, laterCopy, write, client.newRequestCost()))
                .map(cost -> cost.mayProceed(() -> {}))
                .containsExactly(true, false, true, false);
    }

    @Test
    void onlyTheOldestRequestOfAKeyRunsWhileItsMemoryIsUsedUp() {
        server(RawMessage::new);
        List.of("a", "a", "b").forEach(this::connectAs);
        List<RequestCostAccount> costs =
                serverLog.accepted.stream().map(Connection::newRequestCost).toList();
        List<RequestCostAccount> resumed = new ArrayList<>();
        costs.getFirst().allocate(MEMORY);
        assertThat(costs).map(cost -> cost.mayProceed(() -> resumed.add(cost))).containsExactly(true, false, true);
        costs.getFirst().release();
        reactor.run(Duration.ofMillis(1));
        assertThat(resumed).containsExactly(costs.get(1));
    }

    @Test
    void keptStateCountsForItsKeyAfterTheConnectionHasClosed() {
        server(RawMessage::new);
        Connection first = connectAs("a");
        Runnable release = serverLog.accepted.getFirst().keep(MEMORY);
        first.close();
        List.of("b", "a").forEach(this::connectAs);
        assertThat(serverLog.accepted).map(c -> c.newRequestCost().mayKeep(1)).containsExactly(false, true, false);
        release.run();
        assertThat(serverLog.accepted.getLast().newRequestCost().mayKeep(1)).isTrue();
    }

    @Test
    @Tag(Tier.CI)
    void aLargeMessageUsesFreeMemoryWhileAnotherKeyFillsTheLimit() {
        server(RawMessage::new, 10 << 20);
        send(connectAs("greedy"), THROTTLE);
        send(connectAs("first"), 6 << 20);
        send(connectAs("second"), 6 << 20);
        reactor.run(Duration.ofSeconds(30));
        assertThat(serverLog.messages).isEqualTo(2);
    }
}
