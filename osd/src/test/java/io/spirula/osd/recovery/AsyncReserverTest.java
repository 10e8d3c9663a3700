package io.spirula.osd.recovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AsyncReserverTest {
    private final ArrayDeque<Runnable> later = new ArrayDeque<>();
    private final List<String> told = new ArrayList<>();
    private final AsyncReserver<String> reserver = new AsyncReserver<>(later::add, 1);

    private void request(String item, int priority, boolean preemptible) {
        reserver.request(item, priority, () -> told.add("+" + item), preemptible ? () -> told.add("-" + item) : null);
    }

    private void settle() {
        while (!later.isEmpty()) {
            later.remove().run();
        }
    }

    /**
     * Runs the steps of a script. {@code a180} requests a reservation for a with priority 180, and {@code a180!} one
     * that cannot be preempted. {@code a=254} changes the priority, and {@code ~a} cancels the reservation or the
     * request. {@code max=2} sets the number of reservations.
     */
    private void play(String script) {
        for (String step : script.split(" ")) {
            String item = step.substring(0, 1);
            if (step.startsWith("max=")) {
                reserver.maxAllowed(Integer.parseInt(step.substring(4)));
            } else if (step.startsWith("~")) {
                reserver.cancel(step.substring(1));
            } else if (step.contains("=")) {
                reserver.update(item, Integer.parseInt(step.substring(2)));
            } else {
                request(item, Integer.parseInt(step.substring(1).replace("!", "")), !step.endsWith("!"));
            }
            settle();
        }
    }

    @ParameterizedTest(name = "{0}: {1}")
    @CsvSource({
        "equal requests are granted in order, a180 b180 ~a, +a +b, b, ''",
        "the highest priority is next, a180 b100 c140 ~a, +a +c, c, b",
        "a higher priority preempts, a100 b180, +a -a +b, b, ''",
        "an equal priority does not preempt, a180 b180, +a, a, b",
        "a reservation that is not preemptible is kept, a100! b180, +a, a, b",
        "the lowest priority is preempted, max=2 a140 b100 c180, +a +b -b +c, ac, ''",
        "queues are ordered by priority and then by age, max=0 a1 b1 c2 d1 max=1 ~c ~a, +c +a +b, b, d",
        "a higher maximum takes effect at once, a1 b1 c1 max=2, +a +b, ab, c",
        "a lower maximum takes effect at once, max=2 a100 b140 max=1, +a +b -a, b, ''",
        "a raised priority may preempt, a180 b100 c140 b=254, +a -a +b, b, c",
        "a lowered priority may be preempted, a180 b140 a=100, +a -a +b, b, ''",
        "a cancelled request is not granted, a180 b180 ~b ~a, +a, '', ''"
    })
    void reservationsAreGrantedByPriority(String what, String script, String toldInOrder, String holders, String line) {
        play(script);
        assertThat(String.join(" ", told)).isEqualTo(toldInOrder);
        assertThat(names(reserver.held())).isEqualTo(holders);
        assertThat(names(reserver.waiting())).isEqualTo(line);
    }

    private static String names(List<AsyncReserver.Entry<String>> places) {
        return places.stream().map(AsyncReserver.Entry::item).collect(Collectors.joining());
    }

    @Test
    void aReservationThatIsReleasedBeforeItsHolderIsNotifiedIsNotAnnounced() {
        request("a", 180, true);
        reserver.cancel("a");
        request("a", 100, true);
        settle();
        assertThat(told).containsExactly("+a");
    }

    @Test
    void aPreemptionThatIsCancelledBeforeItsHolderIsNotifiedIsNotAnnounced() {
        play("a100");
        request("b", 180, true);
        reserver.cancel("a");
        request("a", 100, true);
        settle();
        assertThat(told).containsExactly("+a", "+b");
    }

    @Test
    void aSecondRequestOfTheSameItemFails() {
        request("a", 180, true);
        assertThatThrownBy(() -> request("a", 180, true)).isInstanceOf(IllegalStateException.class);
    }
}
