package io.spirula.rgw.auth;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.env.Clock;
import io.spirula.common.env.Futures;
import io.spirula.common.http.message.Headers;
import io.spirula.common.stream.ByteSource;
import io.spirula.rgw.message.Request;
import io.spirula.rgw.message.S3Exception;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.jspecify.annotations.Nullable;

/** Requests of the key that Amazon's examples use, and what an authenticator at a given time says to them. */
final class Requests {
    static final String ACCESS_KEY = "AKIAIOSFODNN7EXAMPLE";
    static final String SECRET = "wJalrXUtnFEMI/K7MDENG/bPxRfiCYEXAMPLEKEY";

    private Requests() {}

    /** Returns a request whose target is a path with or without a query. Each header is written {@code name: value}. */
    static Request of(String method, String target, ByteSource body, String... headers) {
        Headers all = new Headers();
        for (String header : headers) {
            int colon = header.indexOf(':');
            all.add(header.substring(0, colon), header.substring(colon + 1).strip());
        }
        int question = target.indexOf('?');
        String path = question < 0 ? target : target.substring(0, question);
        String query = question < 0 ? "" : target.substring(question + 1);
        return new Request(method, path, query, all, body, "192.0.2.1", false);
    }

    static Authenticator at(String now) {
        SecretKeyLookup keys = (accessKey, token) -> CompletableFuture.completedFuture(
                switch (accessKey) {
                    case ACCESS_KEY -> new UserSecretKey("example", SECRET, null);
                    case "TEMPORARY" -> new UserSecretKey("role", SECRET, "token/+=");
                    default -> null;
                });
        return new Authenticator(keys, clock(now));
    }

    static Clock clock(String now) {
        return new Clock() {
            @Override
            public Instant now() {
                return Instant.parse(now);
            }

            @Override
            public long nanoTime() {
                return 0;
            }
        };
    }

    /** Returns a future's value, and throws the exception that it failed with. */
    static <T> T get(CompletableFuture<T> future) {
        try {
            return future.get();
        } catch (ExecutionException e) {
            if (Futures.cause(e) instanceof RuntimeException cause) {
                throw cause;
            }
            throw new AssertionError(e);
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    /** Returns the code of the error that an action fails with, or null if it does not fail. */
    static @Nullable String error(Runnable action) {
        try {
            action.run();
            return null;
        } catch (S3Exception e) {
            return e.error().code();
        }
    }

    static Bytes readAll(ByteSource source) {
        List<Bytes> pieces = new ArrayList<>();
        for (Bytes piece = get(source.next()); !piece.isEmpty(); piece = get(source.next())) {
            pieces.add(piece);
        }
        return Bytes.concat(pieces);
    }

    /** Returns a stream of pieces that end at the given positions and at the end of the data. */
    static ByteSource pieces(Bytes data, int... ends) {
        List<Bytes> pieces = new ArrayList<>();
        int from = 0;
        for (int end : ends) {
            if (end > from && end < data.size()) {
                pieces.add(data.slice(from, end - from));
                from = end;
            }
        }
        if (from < data.size()) {
            pieces.add(data.slice(from, data.size() - from));
        }
        return () -> CompletableFuture.completedFuture(pieces.isEmpty() ? Bytes.EMPTY : pieces.removeFirst());
    }
}
