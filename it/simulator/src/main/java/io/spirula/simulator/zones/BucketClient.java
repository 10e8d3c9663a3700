package io.spirula.simulator.zones;

import io.spirula.common.aws.AwsCredentials;
import io.spirula.common.aws.AwsRequestSigner;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.env.Clock;
import io.spirula.common.http.message.Headers;
import io.spirula.common.http.message.UriEncoding;
import io.spirula.common.s3.S3Transport.Reply;
import io.spirula.common.stream.ByteAccumulator;
import io.spirula.common.stream.ByteSource;
import io.spirula.rgw.auth.Authenticator;
import io.spirula.rgw.checksum.ChecksumAlgorithm;
import io.spirula.rgw.iam.CredentialLookup;
import io.spirula.rgw.message.Request;
import io.spirula.rgw.s3.RequestTargetParser;
import io.spirula.rgw.s3.S3Service;
import io.spirula.rgw.s3.S3ServiceOptions;
import io.spirula.rgw.storage.GatewayStorageLayer;
import io.spirula.rgw.storage.User;
import io.spirula.rgw.storage.Versioning;
import io.spirula.rgw.xml.XmlElement;
import io.spirula.simulator.SimHost;
import io.spirula.simulator.SimulationFailure;
import java.net.URI;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/** An S3 client for one bucket, which calls a gateway on its own host. */
record BucketClient(S3Service service, Clock clock, String bucket) {
    static final User USER = new User("anna", "Anna").withKey(new User.AccessKey("anna", "secret", "", true));

    /** The header with the name that the workload has given a version. */
    static final String LABEL = "x-amz-meta-label";

    private static final AwsRequestSigner SIGNER =
            new AwsRequestSigner(new AwsCredentials("anna", "secret"), "us-east-1", "s3");

    /** A version in a listing. */
    record Listed(String key, String id, boolean isMarker, Instant modified) {}

    static BucketClient of(GatewayStorageLayer gateway, SimHost host, Clock clock, String bucket) {
        var authenticator =
                new Authenticator(new CredentialLookup(gateway.users(), gateway.keyRing(), gateway.ids()), clock);
        var addressing = new RequestTargetParser(List.of(), List.of());
        return new BucketClient(
                new S3Service(gateway, host, authenticator, addressing, S3ServiceOptions.DEFAULT), clock, bucket);
    }

    /** Sends a request. The {@code resource} is a key, a query with its question mark, or both. */
    CompletableFuture<Reply> send(String method, String resource, Bytes body, Map<String, String> headers) {
        String target = "/" + bucket + (resource.isEmpty() || resource.startsWith("?") ? "" : "/") + resource;
        Map<String, String> all = new TreeMap<>(headers);
        if (resource.contains("?") && !body.isEmpty()) {
            all.put("content-md5", ChecksumAlgorithm.MD5.base64(body));
        }
        URI url = URI.create("https://s3" + target);
        return pass(
                method, target, SIGNER.sign(method, url, all, AwsRequestSigner.UNSIGNED_PAYLOAD, clock.now()), body);
    }

    CompletableFuture<Reply> send(String method, String resource) {
        return send(method, resource, Bytes.EMPTY, Map.of());
    }

    CompletableFuture<Reply> put(String resource, String document) {
        return send("PUT", resource, Bytes.of(document), Map.of());
    }

    /** Hands a signed request to the gateway. */
    CompletableFuture<Reply> pass(String method, String target, Map<String, String> signed, Bytes body) {
        Headers headers = new Headers().set("host", "s3");
        signed.forEach(headers::set);
        if (method.startsWith("P")) {
            headers.set("content-length", String.valueOf(body.size()));
        }
        String[] parts = target.split("\\?", 2);
        String query = parts.length == 1 ? "" : parts[1];
        return service.handle(new Request(method, parts[0], query, headers, ByteSource.of(body), "192.0.2.7", true))
                .thenCompose(response -> ByteAccumulator.all(response.body(), _ -> {})
                        .thenApply(all -> new Reply(
                                response.status(),
                                response.headers().set("content-length", String.valueOf(response.length())),
                                method.equals("HEAD") ? Bytes.EMPTY : all)));
    }

    CompletableFuture<Reply> create(boolean withLocks) {
        return send("PUT", "", Bytes.EMPTY, withLocks ? Map.of("x-amz-bucket-object-lock-enabled", "true") : Map.of());
    }

    CompletableFuture<Reply> setVersioning(Versioning state) {
        String status = state == Versioning.ENABLED ? "Enabled" : "Suspended";
        return put("?versioning", "<VersioningConfiguration><Status>" + status + "</Status></VersioningConfiguration>");
    }

    /** Lists the versions of a key, oldest first. Returns an empty list if the listing fails and {@code mayFail}. */
    CompletableFuture<List<Listed>> versions(String key, boolean mayFail) {
        return send("GET", "?versions&prefix=" + UriEncoding.encode(key)).thenApply(reply -> {
            if (mayFail && reply.status() != 200) {
                return List.of();
            }
            XmlElement page = XmlElement.parse(expect(reply).body(), "ListVersionsResult");
            if ("true".equals(page.value("IsTruncated"))) {
                throw new SimulationFailure("the key " + key + " has more than a page of versions");
            }
            return page.children().stream()
                    .filter(entry -> key.equals(entry.value("Key")))
                    .map(entry -> new Listed(
                            key,
                            entry.required("VersionId"),
                            entry.name().equals("DeleteMarker"),
                            Instant.parse(entry.required("LastModified"))))
                    .toList()
                    .reversed();
        });
    }

    /** Returns a response of a healthy server, and fails the run unless it is a success. */
    static Reply expect(Reply reply) {
        if (reply.status() / 100 != 2) {
            throw new SimulationFailure("a healthy server answers " + reply.status() + " "
                    + reply.body().utf8());
        }
        return reply;
    }
}
