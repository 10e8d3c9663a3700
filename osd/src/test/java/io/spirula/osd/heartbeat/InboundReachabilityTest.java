package io.spirula.osd.heartbeat;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.message.osd.PortProbe;
import io.spirula.common.types.EntityAddr;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class InboundReachabilityTest {
    private static final long SECOND = 1_000_000_000L;
    private static final List<EntityAddr> PORT = List.of(EntityAddr.msgr2("10.0.0.1", 6800, 0));

    private final InboundReachability inbound = new InboundReachability(() -> new HeartbeatSettings(
            Duration.ofSeconds(6), Duration.ofSeconds(20), Duration.ZERO, 10, 2, "host", 0.33, true));

    /**
     * Asks one witness for each letter. It reaches the OSD (y), fails (n), fails and is unreachable itself (u), is
     * still trying (p), or is of release 0.1.0 (o).
     */
    private void round(String witnesses, long now) {
        inbound.choose(IntStream.range(0, witnesses.length()).boxed().toList());
        inbound.ask(true, now);
        for (int osd = 0; osd < witnesses.length(); osd++) {
            PortProbe answer = switch (witnesses.charAt(osd)) {
                case 'y' -> new PortProbe(PortProbe.Kind.RESULT, now, List.of());
                case 'n' -> new PortProbe(PortProbe.Kind.RESULT, now, PORT);
                case 'u' -> new PortProbe(PortProbe.Kind.RESULT_OF_UNREACHABLE_PEER, now, PORT);
                case 'p' -> new PortProbe(PortProbe.Kind.PENDING, now, List.of());
                default -> null;
            };
            inbound.answered(osd, answer, now, now);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "'',  true,  false",
        "y,   true,  false",
        "n,   false, false",
        "p,   false, false",
        "oo,  true,  false",
        "on,  false, false",
        "yn,  true,  false",
        "yp,  true,  false",
        "ypp, false, false",
        "ynn, false, false",
        "nn,  false, true",
        "nno, false, true",
        "nu,  false, false",
    })
    void theWitnessesDecide(String witnesses, boolean mayBoot, boolean mustGoDown) {
        round(witnesses, 0);
        assertThat(inbound.mayBoot()).isEqualTo(mayBoot);
        assertThat(inbound.mustGoDown()).isFalse();
        round(witnesses, 20 * SECOND);
        assertThat(inbound.mustGoDown()).isEqualTo(mustGoDown);
    }

    @Test
    void repliesFromBeforeAMarkdownDoNotCount() {
        round("y", 0);
        inbound.forget();
        inbound.ask(true, SECOND);
        inbound.answered(0, null, 0, SECOND);
        inbound.answered(0, new PortProbe(PortProbe.Kind.RESULT, 0, List.of()), SECOND, SECOND);
        assertThat(inbound.mayBoot()).isFalse();
    }

    @Test
    void anOsdCannotMakeItsPeerProbeTwiceAtOnce() {
        List<Consumer<Boolean>> attempts = new ArrayList<>();
        List<PortProbe> results = new ArrayList<>();
        PortProber prober = new PortProber((_, reached) -> attempts.add(reached), () -> false);
        for (long round = 1; round < 5; round++) {
            assertThat(prober.answer(0, new PortProbe(PortProbe.Kind.URGENT_REQUEST, round, PORT), results::add)
                            .kind())
                    .isEqualTo(PortProbe.Kind.PENDING);
        }
        assertThat(attempts).hasSize(1);
        attempts.getFirst().accept(false);
        assertThat(results).containsExactly(new PortProbe(PortProbe.Kind.RESULT, 1, PORT));
    }
}
