package io.spirula.common.auth;

import static java.util.Objects.requireNonNull;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.encoding.MalformedInput;
import io.spirula.common.types.EntityName;
import io.spirula.common.types.EntityType;
import io.spirula.it.fuzz.FuzzTarget;
import io.spirula.rgw.store.VirtualReactor;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Fuzz targets for both sides of cephx. */
public final class CephxTargets {
    private static final EntityName OSD = EntityName.parse("osd.0");
    private static final CryptoKey KEY = CryptoKey.generate(new Random(0), Instant.EPOCH);

    private static final CryptoKey STRONG_KEY = CryptoKey.generate(KeyType.AES256K, new Random(0), Instant.EPOCH);

    private CephxTargets() {}

    /**
     * Returns a fuzz target for the cephx exchange. The first byte of its input selects a payload of a valid
     * conversation, and the rest replaces that payload.
     */
    public static FuzzTarget conversation() {
        List<Bytes> seeds = new ArrayList<>();
        converseWithBothTypes(payload -> {
            seeds.add(new Encoder().u8(seeds.size()).raw(payload).toBytes());
            return payload;
        });
        return new FuzzTarget(List.of(MalformedInput.class, AuthException.class), seeds, input -> {
            Decoder in = new Decoder(input);
            int[] before = {in.u8() % seeds.size()};
            return converseWithBothTypes(payload -> before[0]-- == 0 ? in.rest() : payload);
        });
    }

    /**
     * Returns a fuzz target whose input is the plain text of a ticket, which mutations of the encrypted one would
     * hardly reach.
     */
    public static FuzzTarget ticket() {
        AuthTicket ticket = new AuthTicket(OSD, 1, Instant.EPOCH, Instant.EPOCH, false, Bytes.of("allow r"));
        return new FuzzTarget(
                List.of(MalformedInput.class),
                List.of(KEY.decryptAes(new ServiceTicketInfo(ticket, KEY).seal(KEY, new Random(0)))),
                input -> ServiceTicketInfo.open(KEY, KEY.encryptAes(input))
                        .ticket()
                        .equals(ticket));
    }

    private static boolean converseWithBothTypes(UnaryOperator<Bytes> wire) {
        return converse(KEY, wire) && converse(STRONG_KEY, wire);
    }

    /** Logs in, reclaims the global id, renews the keys and tickets, and connects to a service. */
    private static boolean converse(CryptoKey key, UnaryOperator<Bytes> wire) {
        Random random = new Random(1);
        VirtualReactor reactor = new VirtualReactor();
        EntityAuth auth = new EntityAuth(key, Map.of("mon", "allow profile osd", "osd", "allow *"));
        KeyServer keys = new KeyServer(Map.of(OSD, auth)::get, random, reactor.clock());
        keys.setRotating(requireNonNull(keys.dueRotation()));
        MonAuthServer mon =
                new MonAuthServer(AuthSettings.defaults(EntityType.MON), keys, () -> 4100, () -> false, random);
        AuthSettings settings = AuthSettings.defaults(EntityType.OSD);
        CephxClientAuthenticator client = new CephxClientAuthenticator(
                settings, OSD, Keyring.of(OSD, key), CephxClientAuthenticator.CLIENT_SERVICES, random, reactor.clock());
        AuthenticatedPeer peer = connect(client, mon, wire);
        if (peer == null || connect(client, mon, wire) == null) {
            return false;
        }
        reactor.advance(Duration.ofMinutes(50));
        for (Supplier<Bytes> request : List.<Supplier<Bytes>>of(client::buildRotatingRequest, client::buildRequest)) {
            MonAuthServer.RenewalReply reply = mon.renew(peer, wire.apply(request.get()));
            client.handleReply(reply.result(), wire.apply(reply.payload()));
        }
        return connect(client, new ServiceAuthServer(settings, keys, random), wire) != null;
    }

    private static @Nullable AuthenticatedPeer connect(
            CephxClientAuthenticator client, AuthServer server, UnaryOperator<Bytes> wire) {
        AuthClient.ClientAuthHandshake here = client.begin(server.settings().self());
        AuthServer.ServerAuthHandshake there = server.begin(EntityType.OSD);
        AuthServer.Reply reply = there.request(
                AuthMethod.CEPHX,
                ConnectionMode.SECURE,
                wire.apply(here.request().payload()));
        if (reply instanceof AuthServer.Reply.NeedsMoreData more) {
            reply = there.more(wire.apply(here.replyMore(wire.apply(more.payload()))));
        }
        if (!(reply instanceof AuthServer.Reply.Done done)) {
            return null;
        }
        here.done(done.peer().globalId(), ConnectionMode.SECURE, wire.apply(done.payload()));
        return done.peer();
    }
}
