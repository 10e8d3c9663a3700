package io.spirula.console.s3;

import java.io.IOException;
import java.io.InputStream;
import java.net.http.HttpRequest;
import java.nio.ByteBuffer;
import java.util.concurrent.Flow;
import java.util.concurrent.atomic.AtomicLong;

/** The body of an upload. The JDK's own publisher would change threads for every 16 KiB. */
record UploadBody(InputStream stream, long contentLength) implements HttpRequest.BodyPublisher {
    private static final int PIECE_BYTES = 128 << 10;

    @Override
    public void subscribe(Flow.Subscriber<? super ByteBuffer> subscriber) {
        subscriber.onSubscribe(new Flow.Subscription() {
            private final AtomicLong demand = new AtomicLong();
            private volatile boolean cancelled;

            @Override
            public void request(long pieces) {
                if (demand.getAndAdd(pieces) == 0) {
                    Thread.startVirtualThread(this::send);
                }
            }

            // Meets the demand. At the end of the body, some stays unmet, so that no other thread starts.
            private void send() {
                try {
                    do {
                        byte[] piece = new byte[(int) Math.min(PIECE_BYTES, contentLength)];
                        int count = stream.readNBytes(piece, 0, piece.length);
                        if (count == 0) {
                            subscriber.onComplete();
                            return;
                        }
                        subscriber.onNext(ByteBuffer.wrap(piece, 0, count));
                    } while (!cancelled && demand.decrementAndGet() > 0);
                } catch (IOException e) {
                    subscriber.onError(e);
                }
            }

            @Override
            public void cancel() {
                cancelled = true;
            }
        });
    }
}
