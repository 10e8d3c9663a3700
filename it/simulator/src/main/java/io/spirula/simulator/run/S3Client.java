package io.spirula.simulator.run;

import static java.util.Objects.requireNonNull;

import io.spirula.common.aws.Hmac;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.http.message.Headers;
import io.spirula.common.http.message.Response;
import io.spirula.common.stream.AsyncLoop;
import io.spirula.common.stream.ByteSource;
import io.spirula.rgw.message.EnumLookup;
import io.spirula.rgw.message.Request;
import io.spirula.rgw.message.S3Error;
import io.spirula.rgw.s3.S3Service;
import io.spirula.rgw.s3.object.HttpTime;
import io.spirula.rgw.storage.User;
import io.spirula.rgw.xml.XmlElement;
import io.spirula.simulator.SimHost;
import io.spirula.simulator.SimulationFailure;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;

/** Sends signed requests to a gateway on the same host. Long bodies arrive in pieces, with pauses between them. */
record S3Client(SimHost host, RandomGenerator random, S3Service service) {
    /** The S3 user whose key signs all requests. */
    static final User USER = new User("anna", "Anna").withKey(new User.AccessKey("anna", "secret", "", true));

    private static final int SHORT_BYTES = 4096;
    private static final int PIECES = 3;
    private static final int PAUSE_MILLIS = 60;

    /**
     * A response with its whole body.
     *
     * @param status the status; 0 if the body ended before its announced length
     */
    record BufferedResponse(int status, Headers headers, Bytes body) {
        /** Returns the ETag in the response's headers, without quotes. */
        String etag() {
            return headers.get("etag", "").replace("\"", "");
        }

        /** Returns a copy's response with the status of the error that has followed an early status 200, if any. */
        BufferedResponse withLateError() {
            if (status != 200 || !body.utf8().contains("<Error>")) {
                return this;
            }
            String code = xml("Error").required("Code");
            S3Error error = requireNonNull(EnumLookup.find(S3Error.values(), S3Error::code, code));
            return new BufferedResponse(error.status(), headers, body);
        }

        XmlElement xml(String root) {
            return XmlElement.parse(body, root);
        }

        /**
         * Checks the HTTP status, and returns this response.
         *
         * @throws SimulationFailure if the status is not {@code expected}
         */
        BufferedResponse expect(int expected, String what) {
            if (status != expected) {
                throw new SimulationFailure(what + " was answered " + this + " instead of " + expected);
            }
            return this;
        }

        /** Returns the S3 error code in the response's body, or an empty string if there is none. */
        String code() {
            return status < 300 || body.isEmpty() ? "" : xml("Error").required("Code");
        }

        /**
         * Returns whether the outcome of the request is unknown, or the gateway rejected it because of concurrent
         * requests.
         */
        boolean isUndecided() {
            return status == 0
                    || status == 503
                    || List.of("QuotaExceeded", "OperationAborted", "NoSuchUpload")
                            .contains(code());
        }

        @Override
        public String toString() {
            return status + " " + (status < 300 ? body.size() + " bytes" : body.utf8());
        }
    }

    CompletableFuture<BufferedResponse> send(String method, String target) {
        return send(method, target, Bytes.EMPTY);
    }

    /**
     * Signs a request and passes it to the gateway.
     *
     * @param target the path, and the query if there is one; all characters are sent as they are
     * @param headers alternating names and values
     */
    CompletableFuture<BufferedResponse> send(String method, String target, Bytes body, String... headers) {
        return start(method, target, body, headers).thenCompose(S3Client::read);
    }

    /** Sends a request like {@link #send}, and leaves the response's body unread. */
    CompletableFuture<Response> start(String method, String target, Bytes body, String... headers) {
        int question = target.indexOf('?');
        String path = question < 0 ? target : target.substring(0, question);
        String query = question < 0 ? "" : target.substring(question + 1);
        Headers all = new Headers().set("host", "s3").set("date", HttpTime.format(host.now()));
        for (int i = 0; i < headers.length; i += 2) {
            all.set(headers[i], headers[i + 1]);
        }
        if (method.startsWith("P")) {
            all.set("content-length", String.valueOf(body.size()));
        }
        String signed = query.matches("uploads|versions|versioning|acl|legal-hold|(uploadId|partNumber|versionId)=.*")
                ? target
                : path;
        all.set(
                "authorization",
                "AWS anna:" + sign(method + "\n\n\n" + all.get("date") + "\n" + amzHeaders(all) + signed));
        ByteSource source = body.size() <= SHORT_BYTES ? ByteSource.of(body) : new SlowRequestBody(body);
        return service.handle(new Request(method, path, query, all, source, "192.0.2.7", false));
    }

    /** Returns the lines of the x-amz headers in the text that is signed. */
    private static String amzHeaders(Headers all) {
        Set<String> lines = new TreeSet<>(Comparator.comparing(line -> line.substring(0, line.indexOf(':'))));
        all.forEach((name, value) -> lines.add(name + ":" + value + "\n"));
        lines.removeIf(line -> !line.startsWith("x-amz-"));
        return String.join("", lines);
    }

    static CompletableFuture<BufferedResponse> read(Response response) {
        List<Bytes> pieces = new ArrayList<>();
        return AsyncLoop.whileTrue(() -> response.body().next().thenApply(piece -> {
                    pieces.add(piece);
                    return !piece.isEmpty();
                }))
                .handle((x, error) -> new BufferedResponse(
                        error == null ? response.status() : 0, response.headers(), Bytes.concat(pieces)));
    }

    /** Sends a request without a signature, which the gateway schedules as that of another tenant. */
    CompletableFuture<BufferedResponse> getAnonymously(String path) {
        Headers headers = new Headers().set("host", "s3");
        return service.handle(new Request("GET", path, "", headers, ByteSource.EMPTY, "192.0.2.8", false))
                .thenCompose(S3Client::read);
    }

    private static String sign(String text) {
        return Base64.getEncoder().encodeToString(Hmac.sha1("secret", text));
    }

    private final class SlowRequestBody implements ByteSource {
        private final int pieceBytes;
        private Bytes rest;

        SlowRequestBody(Bytes body) {
            pieceBytes = body.size() / PIECES + 1;
            rest = body;
        }

        @Override
        public CompletableFuture<Bytes> next() {
            CompletableFuture<Bytes> arrival = new CompletableFuture<>();
            host.schedule(Duration.ofMillis(random.nextInt(PAUSE_MILLIS)), () -> {
                Bytes piece = rest.slice(0, Math.min(pieceBytes, rest.size()));
                rest = rest.slice(piece.size(), rest.size() - piece.size());
                arrival.complete(piece);
            });
            return arrival;
        }
    }
}
