package io.spirula.common.http.client;

import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Flow;

/** Collects the body of a response, and fails if it is too long. JDK 21 lacks {@code BodyHandlers.limiting}. */
final class LimitedBodySubscriber implements HttpResponse.BodySubscriber<byte[]> {
    private final HttpResponse.BodySubscriber<byte[]> whole = HttpResponse.BodySubscribers.ofByteArray();
    private final long maxBytes;
    private Runnable cancel = () -> {};
    private long receivedBytes;

    LimitedBodySubscriber(long maxBytes) {
        this.maxBytes = maxBytes;
    }

    @Override
    public CompletionStage<byte[]> getBody() {
        return whole.getBody();
    }

    @Override
    public void onSubscribe(Flow.Subscription subscription) {
        cancel = subscription::cancel;
        whole.onSubscribe(subscription);
    }

    @Override
    public void onNext(List<ByteBuffer> pieces) {
        receivedBytes += pieces.stream().mapToLong(ByteBuffer::remaining).sum();
        if (receivedBytes <= maxBytes) {
            whole.onNext(pieces);
        } else {
            whole.onError(new IOException("the response exceeds " + maxBytes + " bytes"));
            cancel.run();
        }
    }

    @Override
    public void onError(Throwable error) {
        whole.onError(error);
    }

    @Override
    public void onComplete() {
        whole.onComplete();
    }
}
