package io.spirula.rgw.s3;

import io.spirula.common.config.Config;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.env.Clock;
import io.spirula.common.http.message.Headers;
import io.spirula.common.http.message.Response;
import io.spirula.common.http.message.UriEncoding;
import io.spirula.common.metrics.PerfCounters;
import io.spirula.common.metrics.PerfRegistry;
import io.spirula.common.metrics.text.Labels;
import io.spirula.common.metrics.text.PrometheusTextWriter;
import io.spirula.common.stream.ByteSource;
import io.spirula.rgw.admin.UserAdmin.UserDefaults;
import io.spirula.rgw.auth.Authenticator;
import io.spirula.rgw.crypt.ConfiguredKmsKeys;
import io.spirula.rgw.crypt.DataKey;
import io.spirula.rgw.crypt.EncryptionSettings;
import io.spirula.rgw.iam.CredentialLookup;
import io.spirula.rgw.iam.IssuerCache;
import io.spirula.rgw.iam.WebIdentitySettings;
import io.spirula.rgw.iam.action.WebIdentityAction;
import io.spirula.rgw.message.Request;
import io.spirula.rgw.notification.EndpointCheck;
import io.spirula.rgw.operation.DefaultOwnership;
import io.spirula.rgw.operation.GatewayApi;
import io.spirula.rgw.storage.GatewayStorageLayer;
import io.spirula.rgw.storage.User;
import io.spirula.rgw.store.GatewayStore;
import io.spirula.rgw.store.MemoryStore;
import io.spirula.rgw.store.SlowStore;
import io.spirula.rgw.store.VirtualReactor;
import io.spirula.rgw.xml.XmlElement;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;

/** A gateway in memory on a clock of its own. Requests are signed and passed to it without a socket. */
public final class S3Fixture {
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("yyyyMMdd'T'HHmmss'Z'").withZone(ZoneOffset.UTC);

    private static final EncryptionSettings ENCRYPTION = new EncryptionSettings(
            true, ConfiguredKmsKeys.parse("kms-key=" + Base64.getEncoder().encodeToString(new byte[DataKey.BYTES])));

    /** AssumeRoleWithWebIdentity for tests that only enumerate routes or actions. */
    public static final WebIdentityAction WEB_IDENTITY = new WebIdentityAction(
            new IssuerCache(WebIdentitySettings.DEFAULT, new VirtualReactor().clock()), Runnable::run, User::new);

    /** True if requests seem to come over TLS. */
    public boolean secure;

    private static final S3ServiceOptions OPTIONS = new S3ServiceOptions(
            true,
            Duration.ofSeconds(30),
            "admin",
            UserDefaults.NONE,
            TrustedProxyHeaders.of(true, "HTTP_X_FORWARDED_FOR"),
            GatewayApi.ALL,
            List.of(),
            null,
            WebIdentitySettings.DEFAULT);

    /** The clock's time. Tests may change it. */
    public Instant now = Instant.parse("2026-03-01T12:00:00Z");

    public final MemoryStore store;
    /** The gateway's access to the store. */
    public final SlowStore slow;
    /** Runs the gateway's timers. Its time is independent of {@link #now}. */
    public final VirtualReactor reactor = new VirtualReactor();
    /** The secret keys of access keys. Those that are missing belong to users of {@link #user}. */
    public final Map<String, String> secrets = new HashMap<>();

    public final GatewayStorageLayer gateway;
    private final S3Service service;

    /** The time by which the wall clock is ahead of {@link #now}. The gateway distrusts it unless this is zero. */
    public Duration clockError = Duration.ZERO;

    private final Clock clock = new Clock() {
        @Override
        public Instant now() {
            return now.plus(clockError);
        }

        @Override
        public boolean isTrusted() {
            return clockError.isZero();
        }

        @Override
        public Instant steadyNow() {
            return now;
        }

        @Override
        public long nanoTime() {
            return now.toEpochMilli() * 1_000_000;
        }
    };

    /** Creates a gateway with the users alice and bob, whose keys have their names. */
    public S3Fixture() {
        this(OPTIONS);
    }

    public S3Fixture(S3ServiceOptions options) {
        this(options, EndpointCheck.NONE);
    }

    /** Creates a gateway that checks the endpoints of new topics. */
    public S3Fixture(EndpointCheck endpoints) {
        this(OPTIONS, endpoints);
    }

    private S3Fixture(S3ServiceOptions options, EndpointCheck endpoints) {
        this(new MemoryStore(), 1, options, ENCRYPTION, endpoints);
        user("alice");
        user("bob");
    }

    /** Creates another gateway on the store of {@code other}. */
    public S3Fixture(S3Fixture other) {
        this(other.store, 2, OPTIONS);
    }

    /** Returns a gateway on a copy of the store, with the same time. */
    S3Fixture copy() {
        S3Fixture copy = new S3Fixture(store.copy(), 3, OPTIONS);
        copy.now = now;
        return copy;
    }

    /** Returns another gateway on this store, with other settings of encryption. */
    public S3Fixture restartedWith(EncryptionSettings encryption) {
        return new S3Fixture(store, gateway.ids().unique().hashCode(), OPTIONS, encryption, EndpointCheck.NONE);
    }

    /** Returns another gateway on this store, with other options. */
    public S3Fixture restartedWith(S3ServiceOptions options) {
        return new S3Fixture(store, gateway.ids().unique().hashCode(), options);
    }

    private S3Fixture(MemoryStore store, int seed, S3ServiceOptions options) {
        this(store, seed, options, ENCRYPTION, EndpointCheck.NONE);
    }

    private S3Fixture(
            MemoryStore store,
            int seed,
            S3ServiceOptions options,
            EncryptionSettings encryption,
            EndpointCheck endpoints) {
        this(store, store, seed, options, encryption, endpoints);
    }

    /** Creates a gateway on another driver, whose futures must be complete at once. {@link #store} stays empty. */
    public S3Fixture(GatewayStore driver, int seed) {
        this(new MemoryStore(), driver, seed, OPTIONS, ENCRYPTION, EndpointCheck.NONE);
    }

    private S3Fixture(
            MemoryStore store,
            GatewayStore driver,
            int seed,
            S3ServiceOptions options,
            EncryptionSettings encryption,
            EndpointCheck endpoints) {
        this.store = store;
        slow = new SlowStore(driver);
        gateway = GatewayStorageLayer.open(slow, clock, new Random(seed), Duration.ZERO, encryption)
                .join();
        gateway.enableCache();
        // The clock stands still, so no user may have to wait for another.
        gateway.tenants().follow(Config.defaults().with(Map.of("tenant_throttle_factor", "0")));
        service = new S3Service(
                gateway,
                reactor,
                new Authenticator(new CredentialLookup(gateway.users(), gateway.keyRing(), gateway.ids()), clock),
                new RequestTargetParser(List.of("s3.example"), List.of("web.example")),
                options,
                List::of,
                endpoints);
    }

    /** Lets uploaders own their objects in all present and future buckets, as on Ceph. */
    public void chooseUploaderOwnership() {
        DefaultOwnership.UPLOADER
                .storeEverywhere(gateway.buckets(), gateway.settings())
                .join();
    }

    /** Adds a user whose access key is the user's id. */
    public User user(String id) {
        User user = new User(id, id + "'s name").withKey(new User.AccessKey(id, "secret-of-" + id, "", true));
        gateway.users().replace(null, user).join();
        return user;
    }

    /** A response whose body has been read. */
    public record Answer(int status, Headers headers, String body) {
        /** Returns the code of an error's document, or an empty text. */
        public String code() {
            int start = body.indexOf("<Error>");
            return start < 0 ? "" : body.substring(body.indexOf("<Code>", start) + 6, body.indexOf("</Code>", start));
        }

        public XmlElement xml(String root) {
            return XmlElement.parse(Bytes.of(body), root);
        }
    }

    /**
     * Sends a request.
     *
     * @param user the access key that signs it; an empty text for an anonymous request
     * @param target the path and the query, encoded
     * @param headers names and values in turn
     */
    public Answer sendAs(String user, String method, String target, String body, String... headers) {
        CompletableFuture<Response> response = start(user, method, target, body, headers);
        reactor.runUntil(Duration.ZERO, response::isDone);
        reactor.advance(Duration.ZERO); // Pages that are read ahead arrive.

        return read(response.join());
    }

    /** Starts a request like that of {@link #sendAs}. */
    public CompletableFuture<Response> start(
            String user, String method, String target, String body, String... headers) {
        Headers all = headers(headers);
        if (!all.has("content-length") && (!body.isEmpty() || method.equals("PUT") || method.equals("POST"))) {
            all.set("content-length", Integer.toString(body.getBytes(StandardCharsets.UTF_8).length));
        }
        ByteSource source = ByteSource.of(Bytes.of(body)).through(piece -> {
            slow.beforeCall.accept(false); // A client can delay its body.
            return piece;
        });
        return start(user, method, target, source, all);
    }

    /** Starts a request with a body of unknown length. */
    public CompletableFuture<Response> start(String user, String method, String target, ByteSource body) {
        return start(user, method, target, body, headers("transfer-encoding", "chunked"));
    }

    private static Headers headers(String... headers) {
        Headers all = new Headers();
        for (int i = 0; i < headers.length; i += 2) {
            all.add(headers[i], headers[i + 1]);
        }
        if (!all.has("host")) {
            all.set("host", "localhost");
        }
        return all;
    }

    /** Leaves a malformed escape as it is, so that the gateway is the one to refuse it. */
    private static String normal(String text, UnaryOperator<String> normalizer) {
        try {
            return normalizer.apply(text);
        } catch (IllegalArgumentException e) {
            return text;
        }
    }

    private CompletableFuture<Response> start(String user, String method, String target, ByteSource body, Headers all) {
        int question = target.indexOf('?');
        String path = question < 0 ? target : target.substring(0, question);
        String query = question < 0 ? "" : target.substring(question + 1);
        if (!user.isEmpty()) {
            sign(user, method, path, query, all);
        }
        return service.handle(new Request(method, path, query, all, body, "192.0.2.7", secure));
    }

    /** Returns the headers of a signed request, for a gateway behind a socket. */
    public Headers signed(String user, String method, String target, String host) {
        String[] parts = target.split("\\?", 2);
        Headers all = headers("host", host);
        sign(user, method, parts[0], parts.length > 1 ? parts[1] : "", all);
        return all;
    }

    /** Reads the rest of a response. */
    public static Answer read(Response response) {
        StringBuilder text = new StringBuilder();
        for (Bytes piece = response.body().next().join();
                !piece.isEmpty();
                piece = response.body().next().join()) {
            text.append(new String(piece.toArray(), StandardCharsets.UTF_8));
        }
        return new Answer(response.status(), response.headers(), text.toString());
    }

    /** Returns the metrics of the requests so far. */
    public String metrics() {
        PerfRegistry counters = new PerfRegistry();
        counters.add(service.counters());
        return new PrometheusTextWriter()
                .counters(counters.read(PerfCounters.SHOWN), Labels.NONE)
                .toString();
    }

    /** Sends a request of alice without a body. */
    public Answer send(String method, String target, String... headers) {
        return sendAs("alice", method, target, "", headers);
    }

    private void sign(String user, String method, String path, String query, Headers headers) {
        String time = TIME.format(clock.now());
        String scope = time.substring(0, 8) + "/us-east-1/s3/aws4_request";
        headers.set("x-amz-date", time).set("x-amz-content-sha256", "UNSIGNED-PAYLOAD");
        List<String> names = new ArrayList<>();
        StringBuilder canonical = new StringBuilder();
        headers.forEach((name, value) -> {
            if (!names.contains(name)) {
                names.add(name);
                canonical
                        .append(name)
                        .append(':')
                        .append(String.join(",", headers.all(name)).replaceAll(" +", " "))
                        .append('\n');
            }
        });
        List<String> parameters = new ArrayList<>();
        for (String part : query.isEmpty() ? new String[0] : query.split("&")) {
            int equals = part.indexOf('=');
            String name = equals < 0 ? part : part.substring(0, equals);
            String value = equals < 0 ? "" : part.substring(equals + 1);
            parameters.add(
                    normal(name, UriEncoding::normalParameter) + "=" + normal(value, UriEncoding::normalParameter));
        }
        parameters.sort(Comparator.comparing(p -> p.replace('=', '\0'))); // by name, then by value
        String canonicalPath = normal(path, UriEncoding::normalPath);
        String signed = String.join(";", names);
        String text = String.join(
                "\n",
                method,
                canonicalPath,
                String.join("&", parameters),
                canonical.toString(),
                signed,
                "UNSIGNED-PAYLOAD");
        headers.set(
                "authorization",
                "AWS4-HMAC-SHA256 Credential=" + user + "/" + scope + ", SignedHeaders=" + signed + ", Signature="
                        + signature(user, time, scope, text));
    }

    /** Returns the path and the query of a URL with which alice lets others read an object for an hour. */
    public String presign(String path) {
        return presign("alice", null, "GET", path);
    }

    /** Returns the path and the query of a URL that is valid for an hour. */
    public String presign(String user, @Nullable String token, String method, String path) {
        String time = TIME.format(clock.now());
        String scope = time.substring(0, 8) + "/us-east-1/s3/aws4_request";
        String query = "X-Amz-Algorithm=AWS4-HMAC-SHA256&X-Amz-Credential=" + UriEncoding.encode(user + "/" + scope)
                + "&X-Amz-Date=" + time + "&X-Amz-Expires=3600"
                + (token == null ? "" : "&X-Amz-Security-Token=" + UriEncoding.encode(token))
                + "&X-Amz-SignedHeaders=host";
        String text = String.join("\n", method, path, query, "host:localhost\n", "host", "UNSIGNED-PAYLOAD");
        return path + "?" + query + "&X-Amz-Signature=" + signature(user, time, scope, text);
    }

    private String signature(String user, String time, String scope, String text) {
        try {
            String hash = HexFormat.of()
                    .formatHex(MessageDigest.getInstance("SHA-256").digest(text.getBytes(StandardCharsets.UTF_8)));
            byte[] key = ("AWS4" + secrets.getOrDefault(user, "secret-of-" + user)).getBytes(StandardCharsets.UTF_8);
            for (String part : scope.split("/")) {
                key = hmac(key, part);
            }
            return HexFormat.of().formatHex(hmac(key, String.join("\n", "AWS4-HMAC-SHA256", time, scope, hash)));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    private static byte[] hmac(byte[] key, String text) throws GeneralSecurityException {
        Mac mac = Mac.getInstance("HmacSHA256");
        mac.init(new SecretKeySpec(key, "HmacSHA256"));
        return mac.doFinal(text.getBytes(StandardCharsets.UTF_8));
    }
}
