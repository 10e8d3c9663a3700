package io.spirula.mon.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.admission.ClientRequestQueue;
import io.spirula.common.auth.AuthenticatedPeer;
import io.spirula.common.auth.caps.MonCaps;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.env.ManualReactor;
import io.spirula.common.message.Ping;
import io.spirula.common.msgr.Connection;
import io.spirula.common.tenant.ThrottleLedger;
import io.spirula.common.types.EntityAddr;
import io.spirula.common.types.EntityAddrs;
import io.spirula.common.types.EntityId;
import io.spirula.common.types.EntityName;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class RequestQueueTest {
    private final ManualReactor reactor = new ManualReactor();
    private final ClientRequestQueue queue =
            new ClientRequestQueue(reactor, new ThrottleLedger(reactor.clock()), () -> 0, () -> 1);
    private final List<String> handled = new ArrayList<>();

    private boolean submit(String id, int bytes, Consumer<Runnable> work) {
        EntityName key = EntityName.client(id);
        Connection connection = new ForwardedConnection(
                new AuthenticatedPeer(key, 1, Bytes.EMPTY),
                EntityId.NONE,
                EntityAddrs.NONE,
                EntityAddr.NONE,
                0,
                m -> {});
        return queue.submit(
                key, MonCaps.of("allow r", key, null), connection, new Ping(Bytes.wrap(new byte[bytes])), (m, done) -> {
                    handled.add(id);
                    work.accept(done);
                });
    }

    @Test
    void aKeyThatHasUsedItsTimeWaitsAndOthersDoNot() {
        submit("a", 0, done -> {
            reactor.pass(Duration.ofSeconds(2));
            done.run();
        });
        submit("a", 0, Runnable::run);
        submit("b", 0, Runnable::run);
        reactor.pass(Duration.ofSeconds(2));
        assertThat(handled).containsExactly("a", "b");
        reactor.pass(Duration.ofSeconds(2));
        assertThat(handled).containsExactly("a", "b", "a");
    }

    @Test
    void theBytesOfAKeyAreBoundedOverAllItsConnections() {
        assertThat(IntStream.range(0, 40)
                        .filter(i -> submit("a", 1 << 20, done -> {}))
                        .count())
                .isEqualTo(32);
        assertThat(submit("b", 1 << 20, Runnable::run)).isTrue();
        assertThat(handled).containsExactly("a", "b");
        reactor.pass(Duration.ofMinutes(10)); // Requests without an answer do not block their key for good.
        assertThat(handled).hasSize(33);
    }

    @Test
    void anAnswerLetsTheNextRequestStart() {
        List<Runnable> answers = new ArrayList<>();
        IntStream.range(0, 40).forEach(i -> submit("a", 0, answers::add));
        assertThat(handled).hasSize(32);
        answers.getFirst().run();
        answers.getFirst().run();
        reactor.pass(Duration.ZERO);
        assertThat(handled).hasSize(33);
    }

    @Test
    void anotherClientDoesNotReduceTheShareOfAKey() {
        Consumer<Runnable> slow = done -> {
            reactor.pass(Duration.ofMillis(20));
            done.run();
        };
        IntStream.range(0, 10).forEach(i -> submit("a", 0, slow));
        assertThat(handled).hasSize(10);
        submit("b", 0, Runnable::run);
        IntStream.range(0, 10).forEach(i -> submit("a", 0, slow));
        assertThat(handled).hasSize(21);
    }

    @Test
    void overdueRequestsStillCountUntilTheyAreAnswered() {
        List<Runnable> answers = new ArrayList<>();
        submit("a", 20 << 20, answers::add);
        reactor.pass(Duration.ofSeconds(11));
        queue.tick();
        assertThat(submit("a", 20 << 20, Runnable::run)).isFalse();
        assertThat(submit("a", 0, Runnable::run)).isTrue();
        answers.getFirst().run();
        assertThat(submit("a", 20 << 20, done -> {})).isTrue();
        reactor.pass(Duration.ofMinutes(11));
        assertThat(submit("a", 20 << 20, Runnable::run)).isTrue();
    }
}
