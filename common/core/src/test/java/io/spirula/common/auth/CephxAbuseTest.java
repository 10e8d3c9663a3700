package io.spirula.common.auth;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.spirula.common.auth.AuthServer.Reply;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.encoding.MalformedInput;
import io.spirula.common.env.Clock;
import io.spirula.common.types.EntityName;
import io.spirula.common.types.EntityType;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests cephx against dishonest clients and services, which send forged payloads or repeat recorded ones. */
class CephxAbuseTest {
    private static final EntityName GOOD = EntityName.client("good");
    private static final EntityName EVIL = EntityName.client("evil");
    private static final Duration TICKET = Duration.ofMinutes(10);

    private final Random random = new Random(11);
    private Instant now = Instant.ofEpochSecond(1_700_000_000L);
    private final Clock clock = new Clock() {
        @Override
        public Instant now() {
            return now;
        }

        @Override
        public long nanoTime() {
            return 0;
        }
    };
    private final Map<EntityName, EntityAuth> database = new TreeMap<>();
    private final KeyServer keys = new KeyServer(
            database::get,
            () -> new TicketLifetimes(Duration.ofHours(2), TICKET),
            () -> KeyTypePolicy.DEFAULT,
            random,
            clock);
    private long lastGlobalId = 4_100;
    private final MonAuthServer mon =
            new MonAuthServer(AuthSettings.defaults(EntityType.MON), keys, () -> ++lastGlobalId, () -> false, random);
    private final ServiceAuthServer osd = new ServiceAuthServer(AuthSettings.defaults(EntityType.OSD), keys, random);

    @BeforeEach
    void fillTheDatabase() {
        for (EntityName name : List.of(GOOD, EVIL)) {
            database.put(
                    name, new EntityAuth(CryptoKey.generate(random, now), Map.of("mon", "allow r", "osd", "allow r")));
        }
        rotate();
    }

    private void rotate() {
        RotatingKeys due = keys.dueRotation();
        if (due != null) {
            keys.setRotating(due);
        }
    }

    private CryptoKey keyOf(EntityName name) {
        return Objects.requireNonNull(database.get(name)).key();
    }

    private CephxClientAuthenticator client(EntityName name) {
        return new CephxClientAuthenticator(
                AuthSettings.defaults(EntityType.CLIENT),
                name,
                Keyring.of(name, keyOf(name)),
                CephxClientAuthenticator.CLIENT_SERVICES,
                random,
                clock);
    }

    private AuthenticatedPeer logIn(CephxClientAuthenticator client) {
        AuthServer.ServerAuthHandshake there = mon.begin(EntityType.CLIENT);
        AuthClient.ClientAuthHandshake here = client.begin(EntityType.MON);
        AuthClient.Request request = here.request();
        Reply.NeedsMoreData more =
                (Reply.NeedsMoreData) there.request(request.method(), ConnectionMode.CRC, request.payload());
        Reply.Done done = (Reply.Done) there.more(here.replyMore(more.payload()));
        here.done(done.peer().globalId(), ConnectionMode.CRC, done.payload());
        return done.peer();
    }

    private CephxClientAuthenticator loggedIn(EntityName name) {
        CephxClientAuthenticator client = client(name);
        logIn(client);
        return client;
    }

    /**
     * Presents a ticket to a service and returns the service's last reply, or null if the service cannot read the
     * ticket.
     */
    private Reply show(AuthServer service, AuthClient.ClientAuthHandshake here) {
        AuthServer.ServerAuthHandshake there = service.begin(EntityType.CLIENT);
        AuthClient.Request request = here.request();
        Reply first = there.request(request.method(), ConnectionMode.CRC, request.payload());
        return first instanceof Reply.NeedsMoreData more ? there.more(here.replyMore(more.payload())) : first;
    }

    @Test
    void aTicketThatHasEndedIsRefusedThoughItsSecretLives() {
        CephxClientAuthenticator client = loggedIn(GOOD);
        AuthClient.ClientAuthHandshake kept = client.begin(EntityType.OSD);
        assertThat(show(osd, kept)).isInstanceOf(Reply.Done.class);
        now = now.plus(TICKET).plusSeconds(1);
        rotate();
        assertThat(show(osd, kept)).isInstanceOf(Reply.Denied.class);
        assertThat(show(osd, client.begin(EntityType.OSD))).isInstanceOf(Reply.Denied.class);
    }

    @Test
    void aMainTicketThatHasEndedBringsNoMoreTickets() {
        CephxClientAuthenticator client = client(GOOD);
        AuthenticatedPeer peer = logIn(client);
        now = now.plus(TICKET);
        Bytes kept = client.buildRequest();
        assertThat(mon.renew(peer, kept).result()).isZero();
        now = now.plus(Duration.ofHours(2));
        assertThat(mon.renew(peer, kept).result()).isNegative();
    }

    @Test
    void aConversationThatWasOverheardIsWorthNothingWhenItIsPlayedAgain() {
        CephxClientAuthenticator client = loggedIn(GOOD);
        AuthClient.ClientAuthHandshake here = client.begin(EntityType.OSD);
        AuthServer.ServerAuthHandshake first = osd.begin(EntityType.CLIENT);
        Bytes shown = here.request().payload();
        Reply.NeedsMoreData more = (Reply.NeedsMoreData) first.request(AuthMethod.CEPHX, ConnectionMode.CRC, shown);
        Bytes answer = here.replyMore(more.payload());
        assertThat(first.more(answer)).isInstanceOf(Reply.Done.class);

        AuthServer.ServerAuthHandshake second = osd.begin(EntityType.CLIENT);
        assertThat(second.request(AuthMethod.CEPHX, ConnectionMode.CRC, shown)).isInstanceOf(Reply.NeedsMoreData.class);
        assertThat(second.more(answer)).as("the answer to another challenge").isInstanceOf(Reply.Denied.class);
        assertThat(second.more(shown)).as("no answer at all").isInstanceOf(Reply.Denied.class);
        AuthServer.ServerAuthHandshake third = osd.begin(EntityType.CLIENT);
        assertThat(third.request(AuthMethod.CEPHX, ConnectionMode.CRC, answer))
                .as("an answer before the question")
                .isInstanceOf(Reply.NeedsMoreData.class);
    }

    @Test
    void aLoginThatWasOverheardIsWorthNothingWhenItIsPlayedAgain() {
        AuthClient.ClientAuthHandshake here = client(GOOD).begin(EntityType.MON);
        AuthServer.ServerAuthHandshake first = mon.begin(EntityType.CLIENT);
        Bytes hello = here.request().payload();
        Reply.NeedsMoreData more = (Reply.NeedsMoreData) first.request(AuthMethod.CEPHX, ConnectionMode.CRC, hello);
        Bytes proof = here.replyMore(more.payload());
        assertThat(first.more(proof)).isInstanceOf(Reply.Done.class);

        AuthServer.ServerAuthHandshake second = mon.begin(EntityType.CLIENT);
        second.request(AuthMethod.CEPHX, ConnectionMode.CRC, hello);
        assertThat(second.more(proof)).isInstanceOf(Reply.Denied.class);
    }

    @Test
    void aDamagedTicketIsRefused() {
        Bytes good = loggedIn(GOOD).begin(EntityType.OSD).request().payload();
        Decoder in = new Decoder(good);
        in.raw(1 + 8 + 4 + 1 + 8);
        int ticketAt = good.size() - in.remaining() + 4;
        int ticketBytes = in.bytes().size();
        for (int round = 0; round < 1000; round++) {
            byte[] damaged = good.toArray();
            byte[] noise = new byte[1 + random.nextInt(ticketBytes)];
            random.nextBytes(noise);
            System.arraycopy(
                    noise, 0, damaged, ticketAt + random.nextInt(ticketBytes - noise.length + 1), noise.length);
            assertThat(refuses(Bytes.wrap(damaged)) || Bytes.wrap(damaged).equals(good))
                    .as("round %d", round)
                    .isTrue();
        }
        assertThat(refuses(good)).isFalse();
    }

    private boolean refuses(Bytes authorizer) {
        try {
            return osd.begin(EntityType.CLIENT).request(AuthMethod.CEPHX, ConnectionMode.CRC, authorizer)
                    instanceof Reply.Denied;
        } catch (MalformedInput e) {
            return true;
        }
    }

    @Test
    void aTicketWithoutTheSealIsTakenOnRequestOnly() {
        CryptoKey secret = CryptoKey.generate(random, now);
        ServiceTicketInfo info = new ServiceTicketInfo(
                new AuthTicket(GOOD, 7, now, now.plus(TICKET), false, AuthCaps.encode("allow r")),
                CryptoKey.generate(random, now));
        Bytes sealed = secret.decryptAes(info.seal(secret, random));
        Bytes asCephHasIt = secret.encryptAes(sealed.slice(0, sealed.size() - 32));
        assertThatThrownBy(() -> ServiceTicketInfo.open(secret, asCephHasIt)).isInstanceOf(MalformedInput.class);
        assertThat(ServiceTicketInfo.open(secret, asCephHasIt, true)).isEqualTo(info);
        Bytes cutShort = secret.encryptAes(sealed.slice(0, sealed.size() - 1));
        assertThatThrownBy(() -> ServiceTicketInfo.open(secret, cutShort)).isInstanceOf(MalformedInput.class);
    }

    @Test
    void aTicketForOneServiceOpensNoOther() {
        CephxClientAuthenticator client = loggedIn(GOOD);
        for (EntityType other : List.of(EntityType.MON, EntityType.MGR)) {
            Bytes shown = client.begin(EntityType.OSD).request().payload();
            byte[] relabelled = shown.toArray();
            relabelled[9] = (byte) other.code(); // The authorizer claims that the ticket is for the other service.
            ServiceAuthServer service = new ServiceAuthServer(AuthSettings.defaults(other), keys, random);
            for (Bytes payload : List.of(shown, Bytes.wrap(relabelled))) {
                try {
                    assertThat(service.begin(EntityType.CLIENT).request(AuthMethod.CEPHX, ConnectionMode.CRC, payload))
                            .isInstanceOf(Reply.Denied.class);
                } catch (MalformedInput expected) {
                    assertThat(expected).isNotNull(); // The ticket is encrypted with another service's secret.
                }
            }
        }
    }

    @Test
    void nobodyLogsInUnderAnothersName() {
        AuthServer.ServerAuthHandshake there = mon.begin(EntityType.CLIENT);
        Bytes claim = new Encoder()
                .u8(Cephx.MODE_MON)
                .put(EntityName.CODEC, GOOD)
                .u64(0)
                .toBytes();
        Reply.NeedsMoreData more = (Reply.NeedsMoreData) there.request(AuthMethod.CEPHX, ConnectionMode.CRC, claim);
        AuthClient.ClientAuthHandshake evil = client(EVIL).begin(EntityType.MON);
        evil.request();
        assertThat(there.more(evil.replyMore(more.payload()))).isInstanceOf(Reply.Denied.class);
    }

    @Test
    void aTicketShowsItsHoldersNumberOnly() {
        Bytes shown = loggedIn(EVIL).begin(EntityType.OSD).request().payload();
        byte[] claimed = shown.toArray();
        claimed[1] ^= 1;
        assertThat(refuses(Bytes.wrap(claimed))).isTrue();
    }

    @Test
    void aNumberIsNotReclaimedWithoutProofNorWithAnothersTicket() {
        CephxClientAuthenticator good = loggedIn(GOOD);
        CephxClientAuthenticator evil = loggedIn(EVIL);
        ServiceTicketInfo ticketOfGood = new ServiceTicketInfo(
                new AuthTicket(GOOD, good.globalId(), now, now.plus(TICKET), false, Bytes.EMPTY),
                CryptoKey.generate(random, now));
        Map.Entry<Long, RotatingSecrets.Secret> secret =
                keys.rotating().of(EntityType.AUTH).current(now);
        TicketBlob stolen = new TicketBlob(
                secret.getKey(), ticketOfGood.seal(secret.getValue().key(), random));
        assertThat(claim(GOOD, good.globalId(), stolen)).isInstanceOf(Reply.Done.class);
        assertThat(claim(GOOD, good.globalId(), TicketBlob.NONE)).isInstanceOf(Reply.Denied.class);
        assertThat(claim(GOOD, evil.globalId(), stolen)).isInstanceOf(Reply.Denied.class);
        assertThat(claim(EVIL, good.globalId(), stolen)).isInstanceOf(Reply.Denied.class);
        assertThat(claim(GOOD, good.globalId(), new TicketBlob(99, stolen.blob())))
                .isInstanceOf(Reply.Denied.class);
    }

    /** Logs in with the correct key, claiming a global id and presenting an old ticket. */
    private Reply claim(EntityName name, long globalId, TicketBlob oldTicket) {
        AuthServer.ServerAuthHandshake there = mon.begin(EntityType.CLIENT);
        Bytes hello = new Encoder()
                .u8(Cephx.MODE_MON)
                .put(EntityName.CODEC, name)
                .u64(globalId)
                .toBytes();
        Reply.NeedsMoreData more = (Reply.NeedsMoreData) there.request(AuthMethod.CEPHX, ConnectionMode.CRC, hello);
        long challenge = new Decoder(more.payload().slice(1, 8)).u64();
        return there.more(new Encoder()
                .u16(Cephx.GET_AUTH_SESSION_KEY)
                .u8(3)
                .u64(5)
                .u64(Cephx.proof(keyOf(name), challenge, 5))
                .put(TicketBlob.CODEC, oldTicket)
                .u32(EntityType.OSD.code())
                .toBytes());
    }

    @Test
    void aServiceThatDoesNotAnswerTheClientsNonceIsNotBelieved() {
        CephxClientAuthenticator client = loggedIn(GOOD);
        AuthClient.ClientAuthHandshake one = client.begin(EntityType.OSD);
        AuthClient.ClientAuthHandshake other = client.begin(EntityType.OSD);
        Reply.Done done = (Reply.Done) show(osd, one);
        assertThatThrownBy(() -> other.done(client.globalId(), ConnectionMode.CRC, done.payload()))
                .isInstanceOf(AuthException.class);
        byte[] damaged = done.payload().toArray();
        damaged[damaged.length - 1] ^= 1;
        assertThatThrownBy(() -> one.done(client.globalId(), ConnectionMode.CRC, Bytes.wrap(damaged)))
                .isInstanceOfAny(AuthException.class, MalformedInput.class);
    }

    @Test
    void nobodyAnswersAServicesQuestionWithoutTheTicketsSessionKey() {
        CephxClientAuthenticator victim = loggedIn(GOOD);
        Bytes shown = victim.begin(EntityType.OSD).request().payload();
        AuthServer.ServerAuthHandshake there = osd.begin(EntityType.CLIENT);
        Reply.NeedsMoreData more = (Reply.NeedsMoreData) there.request(AuthMethod.CEPHX, ConnectionMode.CRC, shown);
        AuthClient.ClientAuthHandshake thief = loggedIn(EVIL).begin(EntityType.OSD);
        assertThatThrownBy(() -> thief.replyMore(more.payload())).isInstanceOf(MalformedInput.class);
    }

    @Test
    void withShortLivedTicketsThoseWhoRenewAreServedForEverAndOthersAreNot() {
        EntityName osdName = EntityName.parse("osd.0");
        database.put(osdName, new EntityAuth(CryptoKey.generate(random, now), Map.of("mon", "allow profile osd")));
        CephxClientAuthenticator daemon = new CephxClientAuthenticator(
                AuthSettings.defaults(EntityType.OSD),
                osdName,
                Keyring.of(osdName, keyOf(osdName)),
                List.of(EntityType.MON),
                random,
                clock);
        AuthenticatedPeer daemonsPeer = logIn(daemon);
        ServiceAuthServer service =
                new ServiceAuthServer(AuthSettings.defaults(EntityType.OSD), daemon.rotatingKeys(), random);
        CephxClientAuthenticator client = client(GOOD);
        AuthenticatedPeer peer = logIn(client);
        CephxClientAuthenticator idle = loggedIn(EVIL);
        List<Long> secrets = new ArrayList<>();
        for (int second = 0; second < 4 * 3600; second += 10) {
            rotate(); // The leading monitor does this regularly.
            if (daemon.needsTickets()) {
                renew(daemon, daemonsPeer, daemon.buildRequest());
            }
            if (daemon.needsRotatingKeys()) {
                renew(daemon, daemonsPeer, daemon.buildRotatingRequest());
            }
            if (client.needsTickets()) {
                renew(client, peer, client.buildRequest());
            }
            assertThat(show(service, client.begin(EntityType.OSD)))
                    .as("after %d s", second)
                    .isInstanceOf(Reply.Done.class);
            if (second > TICKET.toSeconds()) {
                assertThat(show(service, idle.begin(EntityType.OSD))).isInstanceOf(Reply.Denied.class);
            }
            long newest = keys.rotating().of(EntityType.OSD).maxVersion();
            if (!secrets.contains(newest)) {
                secrets.add(newest);
            }
            assertThat(keys.rotating().of(EntityType.OSD).secrets()).hasSize(3);
            now = now.plusSeconds(10);
        }
        assertThat(secrets).as("a generation every 7.5 minutes").hasSizeBetween(31, 34);
    }

    private void renew(CephxClientAuthenticator who, AuthenticatedPeer peer, Bytes request) {
        MonAuthServer.RenewalReply reply = mon.renew(peer, request);
        who.handleReply(reply.result(), reply.payload());
    }
}
