package io.spirula.common.env;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class FuturesTest {
    private final List<Runnable> reactor = new ArrayList<>();

    @Test
    void theReactorThrowsWhatACallbackHasThrown() {
        AssertionError bug = new AssertionError("broken invariant");
        Futures.whenDone(CompletableFuture.completedFuture(1), reactor::add, (value, error) -> {
            throw bug;
        });

        assertThat(reactor).hasSize(1);
        assertThatThrownBy(reactor.getFirst()::run).isSameAs(bug);
    }

    @Test
    void aFailureThatTheCallbackHasHandledGoesNoFurther() {
        List<Throwable> seen = new ArrayList<>();
        RuntimeException failure = new IllegalStateException("no reply");
        Futures.whenDone(CompletableFuture.failedFuture(failure), reactor::add, (value, error) -> seen.add(error));

        assertThat(seen).containsExactly(failure);
        assertThat(reactor).isEmpty();
    }

    @Test
    void resultsAndFailuresAreForwarded() {
        CompletableFuture<Integer> result = new CompletableFuture<>();
        CompletableFuture<Integer> failure = new CompletableFuture<>();
        Futures.forward(CompletableFuture.completedFuture(1), result);
        Futures.forward(CompletableFuture.failedFuture(new IllegalStateException()), failure);

        assertThat(result).isCompletedWithValue(1);
        assertThat(failure).isCompletedExceptionally();
    }
}
