package io.spirula.testing;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.spirula.common.admin.http.ServerCertificate;
import io.spirula.common.config.ConfigException;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.msgr.netty.NettyReactor;
import io.spirula.rgw.crypt.ConfiguredKmsKeys;
import io.spirula.rgw.crypt.DataKey;
import io.spirula.rgw.crypt.EncryptionSettings;
import io.spirula.rgw.daemon.GatewayReactor;
import io.spirula.rgw.daemon.GatewayServer;
import io.spirula.rgw.daemon.GatewaySettings;
import io.spirula.rgw.http.TlsCertificate;
import io.spirula.rgw.iam.IdentityPolicies;
import io.spirula.rgw.lifecycle.LifecycleWorker;
import io.spirula.rgw.message.S3Exception;
import io.spirula.rgw.provision.Declared;
import io.spirula.rgw.provision.DeclaredUser;
import io.spirula.rgw.s3.RequestTargetParser;
import io.spirula.rgw.s3.bucket.CreateBucket;
import io.spirula.rgw.storage.User;
import io.spirula.rgw.storage.Versioning;
import io.spirula.rgw.store.MemoryStore;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.math.BigInteger;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.Supplier;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import org.jspecify.annotations.Nullable;

/**
 * An S3 gateway that runs in this process, keeps its objects in memory, and listens on the loopback address. It also
 * serves STS and IAM. Thread-safe. Null arguments cause a NullPointerException.
 *
 * <pre>{@code
 * try (EmbeddedGateway gateway = EmbeddedGateway.builder().bucket("reports").start()) {
 *     S3Endpoint s3 = gateway.endpoint();
 *     ...
 * }
 * }</pre>
 *
 * @see S3Gateway
 */
public final class EmbeddedGateway implements AutoCloseable {
    /** The IAM account of a gateway that starts with further users or with roles. The first user is its root. */
    public static final String ACCOUNT = "RGW00000000000000001";

    static final String ACCESS_KEY = "test-access-key";
    static final String SECRET_KEY = "test-secret-key";
    static final String REGION = "us-east-1";

    private static final String HOST = "127.0.0.1";
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final long LAST_SECOND = 4_102_444_800L; // the start of 2100

    private final NettyReactor reactor;
    private final MemoryStore store = new MemoryStore();
    private final S3Clock clock = new S3Clock();
    private final S3Interceptor interceptor;
    private final GatewayServer gateway;
    private final Map<String, User.AccessKey> keys;
    private final @Nullable ServerCertificate certificate;
    private final URI uri;
    private final AtomicBoolean isClosed = new AtomicBoolean();

    private EmbeddedGateway(NettyReactor reactor, Builder given) throws IOException {
        this.reactor = reactor;
        keys = given.allKeys();
        GatewaySettings settings = GatewaySettings.local(given.encryption());
        interceptor = new S3Interceptor(reactor, new RequestTargetParser(settings.domains(), settings.websites()));
        certificate = given.tls
                ? ServerCertificate.selfSigned(
                        "localhost",
                        List.of(HOST),
                        Instant.now(),
                        BigInteger.valueOf(System.nanoTime()).abs())
                : null;
        gateway = await(() -> GatewayServer.open(List.of(new GatewayReactor(reactor, store)), settings, clock));
        try {
            gateway.objects().metadata().multisite().nameRegion(given.region);
            S3Provisioning provisioning = new S3Provisioning(gateway.objects(), given.hasAccount, given.file);
            await(() -> provisioning.owner(key(S3Provisioning.OWNER), reactor));
            for (Function<S3Provisioning, CompletableFuture<?>> step : given.steps.values()) {
                await(() -> step.apply(provisioning));
            }
            int port = gateway.listen(
                    new InetSocketAddress(InetAddress.getAllByName(HOST)[0], given.port),
                    certificate == null ? null : TlsCertificate.of(certificate),
                    own -> request -> interceptor.handle(request, own));
            uri = URI.create((given.tls ? "https://" : "http://") + HOST + ":" + port);
        } catch (IOException | RuntimeException e) {
            gateway.close();
            throw e;
        }
    }

    /** {@return a running gateway with the default settings} */
    public static EmbeddedGateway inMemory() {
        return builder().start();
    }

    /** {@return a builder with the defaults of {@link S3Gateway}} */
    public static Builder builder() {
        return new Builder();
    }

    /** {@return the address, with the keys of the first user} That user owns the buckets. See {@link #ACCOUNT}. */
    public S3Endpoint endpoint() {
        return endpoint(S3Provisioning.OWNER);
    }

    /**
     * {@return the address, with the keys of a user}
     *
     * @param user the name of a user with whom the gateway has started
     * @throws IllegalArgumentException if there is no such user
     */
    public S3Endpoint endpoint(String user) {
        User.AccessKey key = key(user);
        return new S3Endpoint(
                uri,
                key.accessKey(),
                key.secretKey(),
                gateway.objects().metadata().multisite().region());
    }

    private User.AccessKey key(String user) {
        User.AccessKey key = keys.get(user);
        if (key == null) {
            throw new IllegalArgumentException("there is no user " + user + " among " + new TreeSet<>(keys.keySet()));
        }
        return key;
    }

    /**
     * {@return the self-signed certificate for {@code localhost} and 127.0.0.1, in PEM}
     *
     * @throws IllegalStateException if the gateway has no TLS
     */
    public String certificate() {
        if (certificate == null) {
            throw new IllegalStateException("the gateway has been started without TLS");
        }
        return certificate.chain();
    }

    /**
     * {@return trust managers that accept the gateway's certificate only} The HTTP clients of the AWS SDK take them as
     * {@code tlsTrustManagersProvider(gateway::trustManagers)}.
     *
     * @throws IllegalStateException if the gateway has no TLS
     */
    public TrustManager[] trustManagers() {
        try {
            KeyStore trusted = KeyStore.getInstance(KeyStore.getDefaultType());
            trusted.load(null, null);
            trusted.setCertificateEntry(
                    "gateway",
                    CertificateFactory.getInstance("X.509")
                            .generateCertificate(
                                    new ByteArrayInputStream(certificate().getBytes(UTF_8))));
            TrustManagerFactory factory = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            factory.init(trusted);
            return factory.getTrustManagers();
        } catch (GeneralSecurityException | IOException e) {
            throw new IllegalStateException(e);
        }
    }

    /** {@return the gateway's time, which is the real time plus all advances} */
    public Instant now() {
        return clock.now();
    }

    /**
     * Advances the gateway's time, and applies the lifecycle rules once. Retention periods, the credentials of STS and
     * presigned URLs of Signature Version 4 expire accordingly. Clients keep signing with the real time. The call takes
     * up to a second, because that is the precision of a signature's time.
     *
     * @param amount the time to add
     * @throws IllegalArgumentException if it is negative, or leads beyond the year 2099
     * @throws IllegalStateException if the gateway is closed, or the thread is interrupted
     */
    public void advanceClock(Duration amount) {
        if (amount.isNegative() || amount.toSeconds() >= LAST_SECOND - now().getEpochSecond()) {
            throw new IllegalArgumentException("the clock goes forward, and ends with the year 2099: " + amount);
        }
        await(() -> {
            Instant next = clock.advance(amount).plusMillis(1);
            return new LifecycleWorker(
                            gateway.objects().metadata(),
                            gateway.objects().storage(),
                            gateway.objects().ids(),
                            gateway.objects().background(),
                            Duration.ofDays(1))
                    .processAll()
                    .thenRunAsync(() -> {}, task -> reactor.schedule(Duration.between(Instant.now(), next), task));
        });
    }

    /**
     * Adds a fault for coming requests. A request gets the oldest fault whose conditions it meets.
     *
     * @param fault the fault
     */
    public void inject(S3Fault fault) {
        interceptor.inject(Objects.requireNonNull(fault, "fault"));
    }

    /** Removes all faults. {@link S3Gateway} does that after each test. */
    public void clearFaults() {
        interceptor.clearFaults();
    }

    /** {@return a copy of the last 10,000 requests, in the order of their arrival} */
    public List<S3Request> requests() {
        return interceptor.requests();
    }

    /** Forgets the requests so far. {@link S3Gateway} does that before each test. */
    public void clearRequests() {
        interceptor.clearRequests();
    }

    /** Stops the gateway, frees its port, and discards its objects. May be repeated. */
    @Override
    public void close() {
        if (!isClosed.getAndSet(true)) {
            gateway.close();
            reactor.close();
            try {
                if (reactor.awaitTermination(TIMEOUT)) {
                    store.clear(); // A static field may keep this gateway until all tests have ended.
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt(); // The gateway stops without this thread.
            }
        }
    }

    private <T> T await(Supplier<CompletableFuture<T>> task) {
        if (isClosed.get()) {
            throw new IllegalStateException("the gateway is closed");
        }
        try {
            return CompletableFuture.allOf()
                    .thenComposeAsync(x -> task.get(), reactor)
                    .get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted", e);
        } catch (ExecutionException | TimeoutException e) {
            Throwable cause = e.getCause();
            throw cause instanceof IllegalArgumentException || cause instanceof ConfigException
                    ? new IllegalArgumentException(cause.getMessage(), cause)
                    : new IllegalStateException("the gateway has failed: " + e, e);
        }
    }

    /** The settings of a gateway. Each method throws IllegalArgumentException for an invalid or repeated argument. */
    public static final class Builder {
        private final Map<String, User.AccessKey> keys =
                new HashMap<>(Map.of(S3Provisioning.OWNER, new User.AccessKey(ACCESS_KEY, SECRET_KEY, "", true)));
        private final Map<String, Function<S3Provisioning, CompletableFuture<?>>> steps = new LinkedHashMap<>();
        private final Set<String> kmsKeys = new HashSet<>();
        private String region = REGION;
        private int port;
        private boolean tls;
        private boolean hasAccount;
        private @Nullable List<Declared> file;

        private Builder() {}

        /**
         * Sets the keys of the first user.
         *
         * @param accessKey letters, digits and the characters {@code _+=.@-}, like all names
         * @param secretKey any text that is not empty
         * @return this builder
         */
        public Builder keys(String accessKey, String secretKey) {
            keys.put(S3Provisioning.OWNER, key(accessKey, secretKey));
            return this;
        }

        /**
         * Adds an empty bucket of the first user.
         *
         * @param name a name that S3 allows
         * @return this builder
         */
        public Builder bucket(String name) {
            return bucket(name, Versioning.OFF);
        }

        /**
         * Adds an empty bucket of the first user, with versioning enabled.
         *
         * @param name a name that S3 allows
         * @return this builder
         */
        public Builder versionedBucket(String name) {
            return bucket(name, Versioning.ENABLED);
        }

        private Builder bucket(String name, Versioning versioning) {
            try {
                CreateBucket.checkName(name);
            } catch (S3Exception e) {
                throw new IllegalArgumentException("'" + name + "' is invalid: " + e.getMessage());
            }
            require(!name.equals("admin"), "the path /admin belongs to the Admin Operations API");
            return add("bucket " + name, gateway -> gateway.bucket(name, versioning));
        }

        /**
         * Adds a user, whose ARN is {@code arn:aws:iam::RGW00000000000000001:user/NAME}.
         *
         * @param name the name for {@link EmbeddedGateway#endpoint(String)}; the first user has the name {@code test}
         * @param accessKey a key that no other user has
         * @param secretKey any text that is not empty
         * @param policy an identity policy in JSON; empty for a user who has only the rights that buckets grant
         * @return this builder
         */
        public Builder user(String name, String accessKey, String secretKey, String policy) {
            User.AccessKey key = key(accessKey, secretKey);
            IdentityPolicies policies = S3Provisioning.policies(policy);
            require(keys.putIfAbsent(name(name), key) == null, "there is a user " + name + " already");
            hasAccount = true;
            return add("user " + name, gateway -> gateway.user(name, key, policies));
        }

        /**
         * Adds a role that all users may assume, whose ARN is {@code arn:aws:iam::RGW00000000000000001:role/NAME}.
         *
         * @param name the role's name
         * @param policy an identity policy in JSON, or an empty text
         * @return this builder
         */
        public Builder role(String name, String policy) {
            IdentityPolicies policies = S3Provisioning.policies(policy);
            hasAccount = true;
            return add("role " + name(name), gateway -> gateway.role(name, policies));
        }

        /**
         * Sets the buckets, users and policies of a provisioning file. The first user is then the root {@code admin} of
         * a standalone gateway, and {@link EmbeddedGateway#endpoint(String)} has the first key of each declared user. A
         * secret whose variable or file is missing gets a value, so a test can use the file of production. The gateway
         * cannot also have a {@link #user} or a {@link #role}, because those belong to an IAM account.
         *
         * @param text YAML or JSON, as docs/operate/provisioning.md describes it
         * @return this builder
         */
        public Builder provisioning(String text) {
            return provisioning("provisioning", text);
        }

        /**
         * Sets a provisioning file like {@link #provisioning(String)}, from the thread's context class loader.
         *
         * @param path the path from the root of the class path, such as {@code s3.yaml}
         * @return this builder
         */
        public Builder provisioningResource(String path) {
            return provisioning(path, S3Provisioning.resource(path));
        }

        private Builder provisioning(String source, String text) {
            require(file == null, "there is a provisioning file already");
            file = S3Provisioning.parse(source, text);
            return this;
        }

        private Map<String, User.AccessKey> allKeys() {
            require(file == null || !hasAccount, "a provisioning file excludes further users and roles");
            Map<String, User.AccessKey> all = new HashMap<>(keys);
            for (Declared declared : Objects.requireNonNullElse(file, List.<Declared>of())) {
                if (declared instanceof DeclaredUser user && !user.keys().isEmpty()) {
                    require(
                            all.put(user.id(), user.keys().getFirst().key()) == null,
                            "the first user has the name test");
                }
            }
            return Map.copyOf(all);
        }

        /**
         * Adds a key for SSE-KMS. A gateway without any accepts every key id.
         *
         * @param id the id, alias or ARN, exactly as requests will name it
         * @return this builder
         */
        public Builder kmsKey(String id) {
            require(!id.isEmpty() && kmsKeys.add(id), "the id of a KMS key is empty or repeated: " + id);
            return this;
        }

        /**
         * Sets the region that all buckets report. Signatures may name any region.
         *
         * @param name a name such as {@code eu-west-1}
         * @return this builder
         */
        public Builder region(String name) {
            region = name(name);
            return this;
        }

        /**
         * Sets the port.
         *
         * @param number up to 65535; 0 for a free one
         * @return this builder
         */
        public Builder port(int number) {
            require(number >= 0 && number <= 0xffff, "a port is between 0 and 65535");
            port = number;
            return this;
        }

        /**
         * Chooses between HTTP and HTTPS.
         *
         * @param enabled whether to use TLS, with a new {@link EmbeddedGateway#certificate}
         * @return this builder
         */
        public Builder tls(boolean enabled) {
            tls = enabled;
            return this;
        }

        /**
         * {@return a running gateway, which the caller closes}
         *
         * @throws UncheckedIOException if the port is in use
         * @throws IllegalArgumentException if two users have the same access key, or the provisioning file has a
         *     mistake
         */
        public EmbeddedGateway start() {
            NettyReactor reactor = NettyReactor.start("s3-gateway");
            try {
                return new EmbeddedGateway(reactor, this);
            } catch (IOException e) {
                reactor.close();
                throw new UncheckedIOException(e.getMessage(), e);
            } catch (RuntimeException e) {
                reactor.close();
                throw e;
            }
        }

        /** The objects never leave this process, so their master key needs no secrecy. */
        private EncryptionSettings encryption() {
            DataKey master = new DataKey(Bytes.zeros(32));
            Map<String, DataKey> named = new HashMap<>();
            for (String id : kmsKeys) {
                named.put(id, master);
            }
            return new EncryptionSettings(false, new ConfiguredKmsKeys(named, named.isEmpty() ? master : null));
        }

        private Builder add(String what, Function<S3Provisioning, CompletableFuture<?>> step) {
            require(steps.putIfAbsent(what, step) == null, "there is a " + what + " already");
            return this;
        }

        private static User.AccessKey key(String accessKey, String secretKey) {
            require(!secretKey.isEmpty(), "a secret key must not be empty");
            return new User.AccessKey(name(accessKey), secretKey, "", true);
        }

        private static String name(String text) {
            require(text.matches("[\\w+=.@-]{1,128}"), "'" + text + "' must have 1 to 128 letters, digits and _+=.@-");
            return text;
        }

        private static void require(boolean condition, String otherwise) {
            if (!condition) {
                throw new IllegalArgumentException(otherwise);
            }
        }
    }
}
