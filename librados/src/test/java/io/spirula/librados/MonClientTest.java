package io.spirula.librados;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.spirula.common.auth.AuthException;
import io.spirula.common.auth.AuthMethod;
import io.spirula.common.auth.AuthServer;
import io.spirula.common.auth.AuthSettings;
import io.spirula.common.auth.CephxClientAuthenticator;
import io.spirula.common.auth.ConnectionMode;
import io.spirula.common.auth.EntityAuth;
import io.spirula.common.auth.KeyServer;
import io.spirula.common.auth.KeyTypePolicy;
import io.spirula.common.auth.Keyring;
import io.spirula.common.auth.MonAuthServer;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.maps.mon.MonInfo;
import io.spirula.common.maps.mon.MonMap;
import io.spirula.common.message.Message;
import io.spirula.common.message.mon.Auth;
import io.spirula.common.message.mon.ConfigMessage;
import io.spirula.common.message.mon.MonCommand;
import io.spirula.common.message.mon.MonCommandAck;
import io.spirula.common.message.mon.MonGetVersion;
import io.spirula.common.message.mon.MonGetVersionReply;
import io.spirula.common.message.mon.MonMapMessage;
import io.spirula.common.message.mon.MonSubscribe;
import io.spirula.common.message.mon.Statfs;
import io.spirula.common.message.mon.StatfsReply;
import io.spirula.common.monclient.MapVersions;
import io.spirula.common.monclient.MonClient;
import io.spirula.common.monclient.MonClientException;
import io.spirula.common.monclient.MonClientListener;
import io.spirula.common.monclient.MonClientSettings;
import io.spirula.common.monclient.MonCommandResult;
import io.spirula.common.msgr.ConnectionFailure;
import io.spirula.common.types.EntityAddr;
import io.spirula.common.types.EntityAddrs;
import io.spirula.common.types.EntityName;
import io.spirula.common.types.EntityType;
import io.spirula.common.types.Errno;
import io.spirula.common.types.Uuid;
import io.spirula.librados.fake.FakeConnection;
import io.spirula.librados.fake.FakeMessenger;
import io.spirula.librados.fake.FakeReactor;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Tests the monitor client against scripted monitors. */
class MonClientTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(20);
    private static final List<EntityAddrs> MONITORS = List.of(monitor(1), monitor(2), monitor(3));

    private final FakeReactor reactor = new FakeReactor();
    private final FakeMessenger messenger = new FakeMessenger(reactor);
    private final List<EntityAddrs> inDns = new ArrayList<>();
    private final List<String> events = new ArrayList<>();
    private final CephxClientAuthenticator auth = auth(AuthSettings.none(EntityType.CLIENT));
    private final MonClient client = client(auth);

    private static EntityAddrs monitor(int number) {
        return EntityAddrs.of(EntityAddr.msgr2("10.0.1." + number, 3300, 0));
    }

    private CephxClientAuthenticator auth(AuthSettings settings) {
        return new CephxClientAuthenticator(
                settings,
                EntityName.client("admin"),
                Keyring.EMPTY,
                CephxClientAuthenticator.CLIENT_SERVICES,
                new SplittableRandom(1),
                reactor.clock());
    }

    private MonClient client(CephxClientAuthenticator by) {
        return client(by, MonInfo.unnamed(MONITORS));
    }

    private MonClient client(CephxClientAuthenticator by, List<MonInfo> monitors) {
        MonClientSettings usual = MonClientSettings.DEFAULTS;
        return new MonClient(
                new MonClientSettings(
                        "",
                        usual.parallelHunt(),
                        usual.huntInterval(),
                        usual.huntIntervalMax(),
                        usual.pingInterval(),
                        usual.pingTimeout(),
                        () -> List.copyOf(inDns)),
                monitors,
                reactor,
                new SplittableRandom(2),
                messenger,
                by,
                new MonClientListener() {
                    @Override
                    public void sessionOpened(long globalId) {
                        events.add("opened");
                    }

                    @Override
                    public void sessionLost(String reason) {
                        events.add("lost");
                    }

                    @Override
                    public void refusedByMonitors(String reason) {
                        events.add("refused: " + reason);
                    }

                    @Override
                    public void configured(Map<String, String> options) {
                        events.add("configured " + options);
                    }
                });
    }

    /** Makes the first monitor that the client is hunting answer. */
    private FakeConnection open() {
        FakeConnection first = messenger.open().get(0);
        client.connected(first);
        return first;
    }

    private static Map<String, MonSubscribe.Item> subscribed(FakeConnection monitor) {
        return monitor.last(MonSubscribe.class).what();
    }

    @Test
    void theNamesAreLookedUpAgainIfNoKnownMonitorAnswers() {
        inDns.add(monitor(9));
        client.start();
        assertThat(messenger.openTo(monitor(9))).isEmpty();

        reactor.advance(MonClientSettings.DEFAULTS.huntInterval());
        client.connected(messenger.openTo(monitor(9)).getFirst());

        assertThat(client.hasSession()).isTrue();
    }

    @Test
    void theFirstMonitorThatAnswersIsKeptAndTheOthersAreLeft() {
        client.start();
        assertThat(messenger.open()).hasSize(3);
        CompletableFuture<Void> authenticated = client.authenticated(TIMEOUT);
        FakeConnection monitor = open();
        assertThat(messenger.open()).containsExactly(monitor);
        assertThat(authenticated).isCompleted();
        assertThat(events).containsExactly("opened");
    }

    @Test
    void subscriptionsMadeInOneTurnGoOutInOneMessage() {
        client.start();
        FakeConnection monitor = open();
        client.subscribe("osdmap", 7);
        client.subscribeOnce("mgrmap", 0);
        reactor.settle();
        assertThat(monitor.sent(MonSubscribe.class)).hasSize(2);
        assertThat(subscribed(monitor))
                .containsOnlyKeys("mgrmap", "osdmap")
                .containsEntry("osdmap", new MonSubscribe.Item(7, false));
    }

    @Test
    void aNewSessionIsToldWhatIsStillWanted() {
        client.subscribe("osdmap", 7);
        client.subscribeOnce("mgrmap", 0);
        client.start();
        FakeConnection first = open();
        client.got("osdmap", 9);
        client.got("mgrmap", 3);
        client.reset(first);
        FakeConnection second = open();
        assertThat(second).isNotSameAs(first);
        assertThat(subscribed(second))
                .containsOnlyKeys("config", "monmap", "osdmap")
                .containsEntry("osdmap", new MonSubscribe.Item(10, false));
        assertThat(events).containsExactly("opened", "lost", "opened");
    }

    private static MonMapMessage map(String fsid, int epoch) {
        List<MonInfo> monitors = List.of(
                MonInfo.of("a", MONITORS.get(0)), MonInfo.of("b", MONITORS.get(1)), MonInfo.of("c", MONITORS.get(2)));
        return new MonMapMessage(
                MonMap.of(Uuid.parse(fsid), epoch, Instant.EPOCH, monitors).encoded());
    }

    @Test
    void aCommandThatWaitsForTheFirstMapHasTheFsid() {
        String fsid = "00000000-1111-2222-3333-444444444444";
        client.start();
        FakeConnection monitor = open();
        var unusedFuture =
                client.firstMonMap(TIMEOUT).thenCompose(v -> client.command(List.of("{}"), Bytes.EMPTY, TIMEOUT));
        assertThat(monitor.sent(MonCommand.class)).isEmpty();

        client.dispatch(monitor, map(fsid, 3));

        assertThat(monitor.last(MonCommand.class).fsid()).hasToString(fsid);
        assertThat(client.firstMonMap(TIMEOUT)).isCompleted();
    }

    @Test
    void aMonitorOfAnotherClusterIsLeft() {
        String ours = "00000000-1111-2222-3333-444444444444";
        client.start();
        FakeConnection first = open();
        client.dispatch(first, map(ours, 3));
        client.dispatch(first, map("99999999-1111-2222-3333-444444444444", 7));
        assertThat(events).containsExactly("opened", "lost");
        assertThat(client.fsid()).hasToString(ours);
        open();
        assertThat(events).containsExactly("opened", "lost", "opened");
    }

    private CephxClientAuthenticator loggedInByCephx() {
        var random = new SplittableRandom(3);
        EntityName name = EntityName.client("admin");
        Keyring keyring = Keyring.EMPTY.withNewKey(name, EntityAuth.ADMIN_CAPS, random, Instant.EPOCH);
        KeyServer keys = new KeyServer(keyring::find, random, reactor.clock());
        keys.setRotating(Objects.requireNonNull(keys.dueRotation()));
        var there = new MonAuthServer(AuthSettings.defaults(EntityType.MON), keys, () -> 7, () -> false, random)
                .begin(EntityType.CLIENT);
        CephxClientAuthenticator made = new CephxClientAuthenticator(
                AuthSettings.defaults(EntityType.CLIENT),
                name,
                keyring,
                CephxClientAuthenticator.CLIENT_SERVICES,
                random,
                reactor.clock());
        var here = made.begin(EntityType.MON);
        var more = (AuthServer.Reply.NeedsMoreData) there.request(
                AuthMethod.CEPHX, ConnectionMode.CRC, here.request().payload());
        var done = (AuthServer.Reply.Done) there.more(here.replyMore(more.payload()));
        here.done(7, ConnectionMode.CRC, done.payload());
        return made;
    }

    @Test
    void ticketsAreRenewedWhenTheMapSaysThatTheServiceSecretsWereReplaced() {
        MonClient withTickets = client(loggedInByCephx());
        withTickets.start();
        FakeConnection monitor = messenger.open().get(0);
        withTickets.connected(monitor);
        MonMap map = MonMap.CODEC.fromBytes(
                map("00000000-1111-2222-3333-444444444444", 3).monMap());
        withTickets.dispatch(monitor, new MonMapMessage(map.encoded()));
        assertThat(monitor.sent(Auth.class)).isEmpty();

        MonMap replaced = map.withEpoch(4, Instant.EPOCH).withKeyPolicy(new KeyTypePolicy(12, 2, List.of(2), 2));
        withTickets.dispatch(monitor, new MonMapMessage(replaced.encoded()));
        assertThat(monitor.sent(Auth.class)).hasSize(1);
    }

    @Test
    void aWeakerWishDoesNotReplaceAStrongerOne() {
        assertThat(client.subscribe("osdmap", 5)).isTrue();
        assertThat(client.subscribe("osdmap", 5)).isFalse();
        assertThat(client.subscribeOnce("osdmap", 5)).isFalse();
    }

    @Test
    void aCommandIsAskedAgainWhenItsMonitorIsLost() {
        CompletableFuture<MonCommandResult> outcome = client.command(List.of("{}"), Bytes.EMPTY, TIMEOUT);
        client.start();
        FakeConnection first = open();
        assertThat(first.sent(MonCommand.class)).hasSize(1);
        client.reset(first);
        FakeConnection second = open();
        long tid = second.last(MonCommand.class).tid();
        Message ack = new MonCommandAck(tid, 0, -22, "no", List.of("{}"), Bytes.of("out"));
        client.dispatch(first, ack);
        assertThat(outcome).isNotDone();
        assertThat(client.dispatch(second, ack)).isTrue();
        assertThat(outcome).isCompletedWithValue(new MonCommandResult(-22, "no", Bytes.of("out")));
    }

    @Test
    void aCommandWithoutAnswerFailsAtItsDeadline() {
        client.start();
        open();
        CompletableFuture<MonCommandResult> outcome =
                client.command(List.of("{\"prefix\":\"x\"}"), Bytes.EMPTY, TIMEOUT);
        reactor.advance(TIMEOUT);
        assertThatThrownBy(outcome::join)
                .hasCauseInstanceOf(MonClientException.class)
                .hasMessageContaining("within 20 s")
                .hasMessageContaining("{\"prefix\":\"x\"}");
    }

    @Test
    void versionsAndOtherQuestionsFindTheirAnswers() {
        client.start();
        FakeConnection monitor = open();
        CompletableFuture<MapVersions> versions = client.versions("osdmap", TIMEOUT);
        CompletableFuture<Message> statfs =
                client.request(tid -> new Statfs(tid, 0, Uuid.ZERO, OptionalLong.empty()), "usage", TIMEOUT);
        client.dispatch(
                monitor,
                new MonGetVersionReply(monitor.last(MonGetVersion.class).handle(), 12, 3));
        Message reply = new StatfsReply(monitor.last(Statfs.class).tid(), Uuid.ZERO, 0, 1, 2, 3, 4);
        client.dispatch(monitor, reply);
        assertThat(versions).isCompletedWithValue(new MapVersions(12, 3));
        assertThat(statfs).isCompletedWithValue(reply);
    }

    @Test
    void messagesWaitForASession() {
        Statfs message = new Statfs(1, 0, Uuid.ZERO, OptionalLong.empty());
        client.send(message);
        client.start();
        assertThat(open().sent(Statfs.class)).containsExactly(message);
    }

    @Test
    void aMonitorThatIsSilentForTooLongIsLeft() {
        client.start();
        FakeConnection monitor = open();
        reactor.advance(Duration.ofSeconds(25));
        assertThat(monitor.keepalives).isEqualTo(2);
        monitor.lastAck = reactor.clock().nanoTime();
        reactor.advance(Duration.ofSeconds(25));
        assertThat(client.hasSession()).isTrue();
        reactor.advance(Duration.ofSeconds(20));
        assertThat(client.hasSession()).isFalse();
        assertThat(monitor.isClosed()).isTrue();
        assertThat(messenger.open()).hasSize(3);
    }

    @Test
    void monitorsThatDoNotAnswerAreTriedAgain() {
        client.start();
        reactor.advance(Duration.ofSeconds(4));
        assertThat(messenger.connections).hasSize(6);
        assertThat(messenger.open()).hasSize(3);
    }

    @Test
    void whereNobodyListensTheNextRoundComesSoon() {
        client.start();
        messenger.open().forEach(client::refused);
        assertThat(messenger.open()).isEmpty();
        reactor.advance(Duration.ofMillis(100));
        assertThat(messenger.open()).hasSize(3);
        CompletableFuture<Void> authenticated = client.authenticated(Duration.ofSeconds(2));
        messenger.open().forEach(client::refused);
        reactor.advance(Duration.ofSeconds(2));
        assertThatThrownBy(authenticated::join).hasMessageContaining("nobody listens");
    }

    /** Makes a monitor that the client is hunting close the connection. */
    private void turnAway(FakeConnection monitor, ConnectionFailure.Kind kind, int errno) {
        AuthException refusal =
                kind == ConnectionFailure.Kind.NOT_AUTHENTICATED ? new AuthException(errno, "error " + errno) : null;
        monitor.failure = new ConnectionFailure(kind, "the reason", refusal);
        client.reset(monitor);
    }

    @Test
    void aKeyThatMostMonitorsRefuseFailsImmediately() {
        client.start();
        CompletableFuture<Void> authenticated = client.authenticated(TIMEOUT);
        List<FakeConnection> tried = messenger.open();
        turnAway(tried.get(0), ConnectionFailure.Kind.NOT_AUTHENTICATED, Errno.EACCES);
        assertThat(authenticated).isNotDone();
        turnAway(tried.get(1), ConnectionFailure.Kind.NOT_AUTHENTICATED, Errno.EACCES);
        assertThat(errnoOf(authenticated)).isEqualTo(Errno.EACCES);
        assertThat(events).hasSize(1).first().asString().startsWith("refused: ").contains("error 13");
    }

    @Test
    void aKeyIsRefusedForGoodWhereTheOtherMonitorsCanNotBeReached() {
        client.start();
        CompletableFuture<Void> authenticated = client.authenticated(TIMEOUT);
        List<FakeConnection> tried = messenger.open();
        turnAway(tried.get(0), ConnectionFailure.Kind.UNREACHABLE, 0);
        turnAway(tried.get(1), ConnectionFailure.Kind.NOT_AUTHENTICATED, Errno.EACCES);
        assertThat(authenticated).isNotDone();
        reactor.advance(Duration.ofSeconds(3)); // the third says nothing
        assertThat(errnoOf(authenticated)).isEqualTo(Errno.EACCES);
    }

    @Test
    void oneMonitorsRefusalIsNotFinalWhileOthersAreNotReady() {
        client.start();
        CompletableFuture<Void> authenticated = client.authenticated(TIMEOUT);
        List<FakeConnection> tried = messenger.open();
        turnAway(tried.get(0), ConnectionFailure.Kind.NOT_AUTHENTICATED, Errno.EACCES);
        turnAway(tried.get(1), ConnectionFailure.Kind.BROKEN, 0);
        turnAway(tried.get(2), ConnectionFailure.Kind.NOT_AUTHENTICATED, Errno.EBUSY);
        assertThat(authenticated).isNotDone();
        reactor.advance(Duration.ofMillis(100));
        open();
        assertThat(authenticated).isCompleted();
        assertThat(events).containsExactly("opened");
    }

    @Test
    void withoutAKeyNoMonitorIsWaitedFor() {
        MonClient keyless = client(auth(AuthSettings.of(EntityType.CLIENT, "cephx", "cephx", "cephx")));
        keyless.start();
        CompletableFuture<Void> authenticated = keyless.authenticated(TIMEOUT);
        assertThat(errnoOf(authenticated)).isEqualTo(Errno.ENOENT);
        assertThatThrownBy(authenticated::join).hasMessageContaining("no key for client.admin in the keyring");
    }

    private static int errnoOf(CompletableFuture<Void> failed) {
        assertThat(failed).isCompletedExceptionally();
        return ((MonClientException) failed.handle((done, why) -> why).join()).errno();
    }

    @Test
    void aMonitorThatSpeaksOnlyMsgr1IsNamedWithItsPort() {
        EntityAddr msgr2 = EntityAddr.msgr2("10.0.1.1", 3300, 0);
        EntityAddrs both = EntityAddrs.of(msgr2, msgr2.withPort(6789).withKind(EntityAddr.Kind.LEGACY));
        MonClient old = client(auth, List.of(MonInfo.of("a", both)));
        old.start();
        CompletableFuture<Void> authenticated = old.authenticated(TIMEOUT);
        old.refused(messenger.open().getFirst());
        reactor.advance(Duration.ofMillis(100));
        assertThat(messenger.open())
                .extracting(c -> c.peerAddrs().front().port())
                .containsExactly(3300, 6789);
        FakeConnection legacy = messenger.open().get(1);
        old.refused(messenger.open().getFirst());
        legacy.failure = new ConnectionFailure(ConnectionFailure.Kind.SPEAKS_MSGR1, "v1", null);
        old.reset(legacy);
        assertThat(errnoOf(authenticated)).isEqualTo(Errno.EOPNOTSUPP);
        assertThatThrownBy(authenticated::join)
                .hasMessageContaining("the monitor at 10.0.1.1:6789 answers, but speaks msgr1")
                .hasMessageContaining("ceph mon enable-msgr2");
    }

    @Test
    void aSlowMonitorIsAwaitedAlthoughItsOtherPortSpeaksMsgr1() {
        EntityAddr msgr2 = EntityAddr.msgr2("10.0.1.1", 3300, 0);
        EntityAddrs both = EntityAddrs.of(msgr2, msgr2.withPort(6789).withKind(EntityAddr.Kind.LEGACY));
        MonClient patient = client(auth, List.of(MonInfo.of("a", both)));
        patient.start();
        CompletableFuture<Void> authenticated = patient.authenticated(Duration.ofMinutes(5));
        reactor.advance(Duration.ofSeconds(3));
        FakeConnection legacy = messenger.open().get(1);
        legacy.failure = new ConnectionFailure(ConnectionFailure.Kind.SPEAKS_MSGR1, "v1", null);
        patient.reset(legacy);
        reactor.advance(Duration.ofSeconds(5));
        assertThat(authenticated).isNotDone();
        patient.connected(messenger.open().getFirst());
        assertThat(authenticated).isCompleted();
    }

    @Test
    void aGreetingOfMsgr1DoesNotEndTheSearchWhileAMonitorIsUntried() {
        EntityAddr msgr2 = EntityAddr.msgr2("10.0.1.1", 3300, 0);
        EntityAddrs both = EntityAddrs.of(msgr2, msgr2.withPort(6789).withKind(EntityAddr.Kind.LEGACY));
        MonClient patient = client(
                auth,
                List.of(
                        MonInfo.of("a", both).withPriority(30),
                        MonInfo.of("b", monitor(2)).withPriority(20),
                        MonInfo.of("c", monitor(3)).withPriority(10)));
        patient.start();
        CompletableFuture<Void> authenticated = patient.authenticated(TIMEOUT);
        patient.refused(messenger.open().getFirst());
        reactor.advance(Duration.ofMillis(100));
        patient.refused(messenger.open().getFirst());
        FakeConnection legacy = messenger.open().getFirst();
        assertThat(legacy.peerAddrs().front().port()).isEqualTo(6789);
        legacy.failure = new ConnectionFailure(ConnectionFailure.Kind.SPEAKS_MSGR1, "v1", null);
        patient.reset(legacy);
        reactor.advance(Duration.ofMillis(200));
        patient.connected(messenger.open().getFirst());
        assertThat(authenticated).isCompleted();
    }

    @Test
    void theWholeMapCanBeRequestedDuringASubscriptionToAllChanges() {
        client.start();
        FakeConnection monitor = open();
        client.subscribe("osdmap", 7);
        reactor.advance(Duration.ofMillis(1));
        client.subscribeOnce("osdmap", 0);
        reactor.advance(Duration.ofMillis(1));
        assertThat(monitor.last(MonSubscribe.class).what()).containsEntry("osdmap", new MonSubscribe.Item(0, false));
    }

    @Test
    void monitorsAreTriedByPriorityAndNoneTwiceBeforeAllHaveHadTheirTurn() {
        List<MonInfo> monitors = List.of(
                MonInfo.of("a", monitor(1)).withPriority(20),
                MonInfo.of("b", monitor(2)).withPriority(10),
                MonInfo.of("c", monitor(3)).withPriority(10));
        client(auth, monitors).start();
        assertThat(messenger.open()).extracting(FakeConnection::peerAddrs).containsOnly(monitor(2), monitor(3));
        reactor.advance(Duration.ofSeconds(3));
        assertThat(messenger.open()).extracting(FakeConnection::peerAddrs).containsOnly(monitor(1));
        reactor.advance(Duration.ofSeconds(5));
        assertThat(messenger.open()).extracting(FakeConnection::peerAddrs).containsOnly(monitor(2), monitor(3));
    }

    @Test
    void theCentralConfigurationReachesTheOwner() {
        client.start();
        FakeConnection monitor = open();
        assertThat(client.dispatch(monitor, new ConfigMessage(Map.of("a", "b"))))
                .isTrue();
        assertThat(events).containsExactly("opened", "configured {a=b}");
    }

    @Test
    void whatIsNotItsOwnIsTheOwners() {
        client.start();
        FakeConnection monitor = open();
        assertThat(client.dispatch(monitor, new io.spirula.common.message.mon.MgrMapMessage(Bytes.EMPTY)))
                .isFalse();
    }

    @Test
    void shutdownEndsEveryWait() {
        client.start();
        FakeConnection monitor = open();
        CompletableFuture<MonCommandResult> outcome = client.command(List.of("{}"), Bytes.EMPTY, TIMEOUT);
        client.shutdown();
        assertThatThrownBy(outcome::join).hasMessageContaining("closed");
        assertThat(monitor.isClosed()).isTrue();
        reactor.advance(Duration.ofMinutes(5));
        assertThat(messenger.open()).isEmpty();
    }
}
