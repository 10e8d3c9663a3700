package io.spirula.common.stream;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class AsyncLoopTest {
    @Test
    void aLongLoopOfCompletedStepsDoesNotOverflowTheStack() {
        CompletableFuture<String> result = AsyncLoop.iterate(
                0, n -> completedFuture(n < 100_000 ? LoopStep.next(n + 1) : LoopStep.last("at " + n)));

        assertThat(result).isCompletedWithValue("at 100000");
    }

    @Test
    void attemptsAreNumberedAndEndWithTheFirstResult() {
        assertThat(AsyncLoop.retry(number -> completedFuture(AttemptOutcome.doneIf(number >= 3, number))))
                .isCompletedWithValue(3);
    }

    @Test
    void aFailedAttemptIsNotRepeated() {
        List<Integer> made = new ArrayList<>();
        CompletableFuture<String> result = AsyncLoop.retry(number -> {
            made.add(number);
            return failedFuture(new IllegalStateException());
        });

        assertThat(result).isCompletedExceptionally();
        assertThat(made).containsExactly(0);
    }

    @Test
    void anErrorThatALaterStepThrowsFailsTheLoop() {
        CompletableFuture<Optional<Integer>> first = new CompletableFuture<>();
        CompletableFuture<Void> loop = AsyncLoop.follow(0, n -> {
            if (n > 0) {
                throw new AssertionError("broken invariant");
            }
            return first;
        });
        first.complete(Optional.of(1));

        assertThat(loop).isCompletedExceptionally();
    }

    @Test
    void noElementIsTestedAfterOneHasFailedTheTest() {
        List<Integer> tested = new ArrayList<>();

        assertThat(AsyncLoop.all(List.of(1, 2, 3), n -> completedFuture(tested.add(n) && n < 2)))
                .isCompletedWithValue(false);
        assertThat(tested).containsExactly(1, 2);
    }
}
