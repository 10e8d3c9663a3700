package io.spirula.testing;

import io.spirula.common.env.Reactor;
import io.spirula.common.http.message.Response;
import io.spirula.rgw.http.HttpHandler;
import io.spirula.rgw.message.QueryParameters;
import io.spirula.rgw.message.Request;
import io.spirula.rgw.operation.RequestTarget;
import io.spirula.rgw.s3.RequestTargetParser;
import io.spirula.rgw.s3.object.HttpTime;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Records the requests of an {@link EmbeddedGateway}, and applies its faults. Thread-safe. */
final class S3Interceptor {
    private static final int MOST_RECORDED = 10_000;

    private final Reactor reactor;
    private final RequestTargetParser targets;
    private final List<Injection> faults = new ArrayList<>();
    private final SequencedMap<Long, S3Request> requests = new LinkedHashMap<>();
    private long lastNumber;

    private static final class Injection {
        final S3Fault fault;
        long hits;

        Injection(S3Fault fault) {
            this.fault = fault;
        }
    }

    S3Interceptor(Reactor reactor, RequestTargetParser targets) {
        this.reactor = reactor;
        this.targets = targets;
    }

    CompletableFuture<Response> handle(Request request, HttpHandler gateway) {
        S3Request seen = describe(request);
        long number = record(seen);
        S3Fault fault = takeFault(seen);
        return (fault == null ? gateway.handle(request) : fault.effect.answer(request, gateway, reactor))
                .thenApply(response -> {
                    answered(number, seen.withStatus(response.status()));
                    // Some clients set their clocks by this header.
                    response.headers().set("date", HttpTime.format(Instant.now()));
                    return response;
                });
    }

    private S3Request describe(Request request) {
        RequestTarget target = targets.target(request, "");
        Map<String, String> query = new TreeMap<>();
        for (QueryParameters.Parameter parameter : request.query().all()) {
            query.put(parameter.name(), parameter.value());
        }
        Map<String, String> headers = new TreeMap<>();
        for (String name : request.headers().names()) {
            headers.put(name, String.join(",", request.headers().all(name)));
        }
        return new S3Request(
                S3OperationNames.of(request, target),
                request.method(),
                target.bucket(),
                target.key().utf8(),
                Collections.unmodifiableMap(query),
                Collections.unmodifiableMap(headers),
                0);
    }

    private synchronized long record(S3Request request) {
        if (requests.size() == MOST_RECORDED) {
            requests.pollFirstEntry();
        }
        requests.put(++lastNumber, request);
        return lastNumber;
    }

    private synchronized void answered(long number, S3Request request) {
        requests.replace(number, request);
    }

    private synchronized @Nullable S3Fault takeFault(S3Request request) {
        for (Injection injection : List.copyOf(faults)) {
            if (injection.fault.hits(request)) {
                if (++injection.hits == injection.fault.times) {
                    faults.remove(injection);
                }
                return injection.fault;
            }
        }
        return null;
    }

    synchronized void inject(S3Fault fault) {
        faults.add(new Injection(fault));
    }

    synchronized void clearFaults() {
        faults.clear();
    }

    synchronized List<S3Request> requests() {
        return List.copyOf(requests.values());
    }

    synchronized void clearRequests() {
        requests.clear();
    }
}
