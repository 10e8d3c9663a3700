package io.spirula.common.auth;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.auth.AuthServer.Reply;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.env.Clock;
import io.spirula.common.maps.mon.MonMap;
import io.spirula.common.types.EntityName;
import io.spirula.common.types.EntityType;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.HexFormat;
import java.util.List;
import java.util.Queue;
import java.util.random.RandomGenerator;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Replays conversations with a monitor and an OSD of Ceph 20.2.4. Each line of a file has a label and a payload. The
 * client's random numbers were constant, so its requests must be the bytes that Ceph has accepted.
 */
class RecordedCephxTest {
    private static final EntityName NAME = EntityName.parse("osd.9");
    private static final RandomGenerator CONSTANT = () -> 0x0102030405060708L;

    private final Queue<String> lines = new ArrayDeque<>();
    private Instant now = Instant.EPOCH;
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

    private Bytes next(String label) {
        String[] line = lines.remove().split(" ");
        assertThat(line[0]).isEqualTo(label);
        return Bytes.wrap(HexFormat.of().parseHex(line[1]));
    }

    @ParameterizedTest
    @CsvSource({"AES256K, AES256K, 32", "AES, AES256K, 16", "AES256K, AES, 16"})
    void aWholeSessionIsUnderstood(KeyType ofKey, KeyType ofSecrets, int sessionKeyBytes) throws IOException {
        try (InputStream in = getClass().getResourceAsStream("/auth/20.2.4-%s-%s.txt".formatted(ofKey, ofSecrets))) {
            lines.addAll(new String(requireNonNull(in).readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .toList());
        }
        CryptoKey key = CryptoKey.CODEC.fromBytes(next("key"));
        assertThat(key.type()).isEqualTo(ofKey);
        now = key.created();
        CephxClientAuthenticator client = new CephxClientAuthenticator(
                AuthSettings.defaults(EntityType.OSD),
                NAME,
                Keyring.of(NAME, key),
                CephxClientAuthenticator.CLIENT_SERVICES,
                CONSTANT,
                clock);

        connect(client, EntityType.MON);
        MonMap map = MonMap.CODEC.fromBytes(next("monmap"));
        assertThat(map.keyPolicy().service()).isEqualTo(ofSecrets.code());
        assertThat(map.keyPolicy().allows(KeyType.AES)).isEqualTo(sessionKeyBytes == 16);
        assertThat(MonMap.CODEC.fromBytes(map.encoded())).isEqualTo(map);
        ask(client, client.buildRotatingRequest());
        assertThat(connect(client, EntityType.OSD).sessionKey().size()).isEqualTo(sessionKeyBytes);
        ourServiceAcceptsTheTicket(client, ofSecrets);

        for (Duration later : List.of(Duration.ofMinutes(50), Duration.ofHours(60))) {
            now = now.plus(later);
            ask(client, client.buildRequest());
            assertThat(client.needsTickets()).isFalse();
        }
        connect(client, EntityType.MON);
        connect(client, EntityType.OSD);
        assertThat(lines).isEmpty();
    }

    private AuthClient.SessionSecrets connect(CephxClientAuthenticator client, EntityType peer) {
        AuthClient.ClientAuthHandshake exchange = client.begin(peer);
        assertThat(exchange.request().payload()).isEqualTo(next("request"));
        assertThat(exchange.replyMore(next("challenge"))).isEqualTo(next("answer"));
        long globalId = new Decoder(next("id")).u64();
        AuthClient.SessionSecrets outcome = exchange.done(globalId, ConnectionMode.SECURE, next("done"));
        assertThat(outcome.connectionSecret()).isEqualTo(next("secret"));
        return outcome;
    }

    private void ask(CephxClientAuthenticator client, Bytes request) {
        assertThat(request).isEqualTo(next("ask"));
        client.handleReply(0, next("reply"));
    }

    /** Only a ticket with a secret of type {@code aes} needs the setting for unsealed tickets. */
    private static void ourServiceAcceptsTheTicket(CephxClientAuthenticator client, KeyType ofSecrets) {
        AuthSettings settings = AuthSettings.defaults(EntityType.OSD).withUnsealedTickets(ofSecrets == KeyType.AES);
        AuthServer.ServerAuthHandshake there =
                new ServiceAuthServer(settings, client.rotatingKeys(), CONSTANT).begin(EntityType.OSD);
        AuthClient.ClientAuthHandshake here = client.begin(EntityType.OSD);
        Reply.NeedsMoreData more = (Reply.NeedsMoreData) there.request(
                AuthMethod.CEPHX, ConnectionMode.CRC, here.request().payload());
        Reply.Done done = (Reply.Done) there.more(here.replyMore(more.payload()));
        assertThat(done.peer().name()).isEqualTo(NAME);
        assertThat(AuthCaps.decode(done.peer().caps())).isEqualTo("allow r");
    }
}
