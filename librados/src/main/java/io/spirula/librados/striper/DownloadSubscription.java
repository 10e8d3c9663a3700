package io.spirula.librados.striper;

import io.spirula.librados.IoCtxRuntime;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Flow;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/** Delivers a striped object to one subscriber, block by block. */
final class DownloadSubscription implements Flow.Subscription {
    private final StripedParts parts;
    private final LongConsumer progress;
    private final Flow.Subscriber<? super ByteBuffer> subscriber;
    private final StepSequence steps;
    /** The blocks that have been requested and not delivered. A step is pending while it is positive. */
    private final AtomicLong demand = new AtomicLong();

    private @Nullable ReadAhead blocks;
    private volatile boolean hasEnded;

    DownloadSubscription(StripedParts parts, LongConsumer progress, Flow.Subscriber<? super ByteBuffer> subscriber) {
        this.parts = parts;
        this.progress = progress;
        this.subscriber = subscriber;
        steps = new StepSequence(IoCtxRuntime.handlers(parts.io), error -> end(() -> subscriber.onError(error)));
    }

    void start() {
        steps.add(() -> {
            subscriber.onSubscribe(this);
            return steps.after(ReadAhead.open(parts), opened -> {
                blocks = opened;
                opened.expect(Long.MAX_VALUE);
                completeAtEnd(opened);
            });
        });
    }

    @Override
    public void request(long count) {
        if (count <= 0) {
            steps.add(() -> CompletableFuture.failedFuture(new IllegalArgumentException(
                    "a subscriber must request a positive number (rule 3.9), not " + count)));
        } else if (demand.getAndUpdate(old -> old + count < 0 ? Long.MAX_VALUE : old + count) == 0) {
            steps.add(this::deliver);
        }
    }

    private CompletableFuture<Void> deliver() {
        ReadAhead from = blocks;
        if (hasEnded || from == null) {
            return StripedParts.nothing();
        }
        return steps.after(from.next(), block -> {
            if (!hasEnded) {
                subscriber.onNext(block.asReadOnlyBuffer());
                progress.accept(from.position());
                completeAtEnd(from);
                if (demand.decrementAndGet() > 0) {
                    steps.add(this::deliver);
                }
            }
        });
    }

    private void completeAtEnd(ReadAhead from) {
        if (from.position() == from.size()) {
            end(subscriber::onComplete);
        }
    }

    @Override
    public void cancel() {
        end(() -> {});
    }

    /** Releases the object's lock, and then sends the last signal. */
    private void end(Runnable signal) {
        if (!hasEnded) {
            hasEnded = true;
            steps.add(() -> steps.after(blocks == null ? StripedParts.nothing() : blocks.close(), v -> signal.run()));
        }
    }
}
