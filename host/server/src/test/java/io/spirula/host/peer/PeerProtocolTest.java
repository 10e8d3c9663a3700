package io.spirula.host.peer;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.spirula.common.admin.http.BlockingHttpPort;
import io.spirula.common.admin.http.HttpServerRequest;
import io.spirula.common.admin.http.HttpServerResponse;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class PeerProtocolTest {
    private static final Duration PATIENCE = Duration.ofMinutes(1);
    private static final PeerStatus STATUS =
            new PeerStatus(false, "first", "fsid", List.of("[v2:[fd00::1]:7482]"), true, false);

    private final PeerProtocol protocol = new PeerProtocol(new ClusterSecret("a".repeat(32) + "\n"));
    private final List<HttpServerResponse> answers = new CopyOnWriteArrayList<>();
    private final BlockingHttpPort port =
            BlockingHttpPort.listen(new InetSocketAddress(InetAddress.getByName("localhost"), 0), null, this::answer);
    private final Peer peer = new Peer("localhost", port.address().getPort());
    private volatile String host = "localhost";
    private volatile boolean repeatsFirstAnswer;

    PeerProtocolTest() throws IOException {}

    private HttpServerResponse answer(HttpServerRequest request) {
        answers.add(protocol.answer(host, request.body(), () -> STATUS, () -> "the token"));
        return repeatsFirstAnswer ? answers.getFirst() : answers.getLast();
    }

    @AfterEach
    void close() {
        port.close();
        protocol.close();
    }

    @Test
    void aServerWithTheSecretGetsTheStatusAndAnEncryptedToken() throws IOException {
        try (var other = new PeerProtocol(new ClusterSecret("a".repeat(32)))) {
            assertThat(other.status(peer, PATIENCE)).isEqualTo(STATUS);
            assertThat(other.token(peer)).isEqualTo("the token");
        }
        assertThat(new String(answers.getLast().body(), ISO_8859_1)).doesNotContain("token");
    }

    @Test
    void aServerWithAnotherSecretGetsNothing() {
        try (var other = new PeerProtocol(new ClusterSecret("b".repeat(32)))) {
            assertThatThrownBy(() -> other.token(peer)).hasMessageContaining("another SPIRULA_CLUSTER_SECRET");
        }
    }

    @Test
    void neitherAnotherServerNorAnEarlierAnswerSpeaksForAPeer() throws IOException {
        protocol.status(peer, PATIENCE);
        repeatsFirstAnswer = true;
        assertThatThrownBy(() -> protocol.status(peer, PATIENCE)).hasMessageContaining("not as a server");
        repeatsFirstAnswer = false;
        host = "other";
        assertThatThrownBy(() -> protocol.status(peer, PATIENCE)).hasMessageContaining("another host name");
    }

    @Test
    void aShortSecretIsRefused() {
        assertThatThrownBy(() -> new ClusterSecret("a".repeat(31))).hasMessageContaining("at least 32");
    }
}
