package io.spirula.rgw.stream;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.spi.ILoggingEvent;
import io.spirula.rgw.store.StoreException;
import io.spirula.rgw.store.VirtualReactor;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class BackgroundTasksTest {
    private static final String TASK = "polish the test's bucket";

    private final VirtualReactor reactor = new VirtualReactor();
    private final BackgroundTasks background = new BackgroundTasks(reactor.clock());
    private final RecordedLog log = new RecordedLog(BackgroundTasks.class);

    @AfterEach
    void stopListening() {
        log.close();
    }

    /** Leaves out the lines of other tests' gateways. */
    private List<ILoggingEvent> lines() {
        return log.events().stream()
                .filter(line -> line.getFormattedMessage().contains(TASK))
                .toList();
    }

    @Test
    void eachFailureIsCountedAndEachChangeIsLogged() {
        background.start(TASK, () -> completedFuture(true));
        background.start(TASK, () -> failedFuture(new StoreException("no reply")));
        background.start(TASK, () -> failedFuture(new StoreException("no reply")));
        background.start(TASK, () -> failedFuture(new StoreException("no space")));
        background.start(TASK, () -> completedFuture(true));
        background.start(TASK, () -> completedFuture(true));

        assertThat(background.failures()).isEqualTo(3);
        assertThat(lines())
                .map(ILoggingEvent::getFormattedMessage)
                .containsExactly(
                        "cannot " + TASK + ": no reply", "cannot " + TASK + ": no space", "can " + TASK + " again");
        assertThat(lines()).allMatch(line -> line.getThrowableProxy() == null);
    }

    @Test
    void aTaskThatThrowsIsLoggedWithItsStackTraceAndCleanedUp() {
        List<String> events = new ArrayList<>();
        background.start(
                TASK,
                () -> {
                    throw new IllegalStateException("a bug");
                },
                () -> events.add("cleaned up"));

        assertThat(events).containsExactly("cleaned up");
        assertThat(lines()).singleElement().matches(line -> line.getThrowableProxy() != null);
    }

    @Test
    void aFailureOfTheCleanUpIsCounted() {
        background.start(TASK, () -> completedFuture(true), () -> {
            throw new IllegalStateException("a bug");
        });

        assertThat(background.failures()).isEqualTo(1);
    }

    @Test
    void theCallerOfATaskGoesOnAfterItsFailure() {
        assertThat(background.run(TASK, () -> failedFuture(new StoreException("no reply"))))
                .isCompleted();
        assertThat(background.failures()).isEqualTo(1);
    }

    @Test
    void aReasonThatWasOmittedFromAFloodIsLoggedLater() {
        for (int i = 0; i < 100; i++) {
            background.failed(TASK, "object " + i);
        }
        assertThat(lines()).hasSize(5);

        reactor.advance(Duration.ofMinutes(1));
        background.failed(TASK, "object 99");

        assertThat(lines().getLast().getFormattedMessage()).endsWith("object 99 (95 earlier lines were omitted)");
        assertThat(background.failures()).isEqualTo(101);
    }

    @Test
    void aRecurringTaskIsReportedFromItsSecondMinuteOfFailuresUntilItSucceeds() {
        for (int minute = 0; minute < 2; minute++) {
            assertThat(background.lastingFailures()).isEmpty();
            background.startRecurring(TASK, () -> failedFuture(new StoreException("no space")), () -> {});
            background.failed("do something once", "no space");
            reactor.advance(Duration.ofMinutes(1));
        }
        assertThat(background.lastingFailures()).containsExactly("cannot " + TASK + ": no space");

        background.startRecurring(TASK, () -> completedFuture(true), () -> {});
        assertThat(background.lastingFailures()).isEmpty();
    }
}
