package io.spirula.librados.striper;

import io.spirula.common.env.Futures;
import io.spirula.librados.IoCtxRuntime;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Flow;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Uploads the buffers of a publisher. It requests the next buffer when it has copied the previous one. */
final class UploadSubscriber implements Flow.Subscriber<ByteBuffer> {
    final CompletableFuture<Long> result;
    private final Upload upload;
    private final StepSequence steps;
    private Flow.@Nullable Subscription subscription;
    private boolean hasEnded;

    UploadSubscriber(StripedParts parts, Upload upload) {
        this.upload = upload;
        result = upload.series.future();
        steps = new StepSequence(IoCtxRuntime.handlers(parts.io), this::abort);
        // The application may complete the future itself, by a cancellation or a timeout.
        Futures.whenDone(result, (size, error) -> onError(error != null ? error : new CancellationException()));
    }

    @Override
    public void onSubscribe(Flow.Subscription given) {
        Objects.requireNonNull(given);
        steps.add(() -> {
            if (subscription != null || hasEnded) {
                given.cancel();
            } else {
                subscription = given;
                given.request(1);
            }
            return StripedParts.nothing();
        });
    }

    @Override
    public void onNext(ByteBuffer item) {
        // Publishers with a pool of buffers, such as those of Netty, reuse one as soon as this method returns.
        ByteBuffer source =
                ByteBuffer.allocate(item.remaining()).put(item.duplicate()).flip();
        step(() -> consume(source));
    }

    private CompletableFuture<Void> consume(ByteBuffer source) {
        upload.blocks.put(source);
        if (source.hasRemaining()) {
            return steps.after(upload.send(), v -> upload.report())
                    .thenCompose(v -> result.isDone() ? StripedParts.nothing() : consume(source));
        }
        Objects.requireNonNull(subscription).request(1);
        return StripedParts.nothing();
    }

    @Override
    public void onComplete() {
        step(() -> steps.after(upload.commit(), size -> {
            upload.report(size);
            hasEnded = true;
            result.complete(size);
        }));
    }

    @Override
    public void onError(Throwable error) {
        Objects.requireNonNull(error);
        steps.add(() -> CompletableFuture.failedFuture(error));
    }

    private void step(Supplier<CompletableFuture<Void>> next) {
        steps.add(() -> hasEnded || result.isDone() ? StripedParts.nothing() : next.get());
    }

    private void abort(Throwable error) {
        if (hasEnded) {
            return;
        }
        hasEnded = true;
        steps.add(() -> steps.after(upload.abort(), v -> upload.series.fail(error)));
        if (subscription != null) {
            subscription.cancel();
        }
    }
}
