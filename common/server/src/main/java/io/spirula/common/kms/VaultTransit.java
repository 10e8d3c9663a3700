package io.spirula.common.kms;

import static io.spirula.common.config.RgwConf.RGW_CRYPT_VAULT_ADDR;
import static io.spirula.common.config.RgwConf.RGW_CRYPT_VAULT_AUTH;
import static io.spirula.common.config.RgwConf.RGW_CRYPT_VAULT_NAMESPACE;
import static io.spirula.common.config.RgwConf.RGW_CRYPT_VAULT_PREFIX;
import static io.spirula.common.config.RgwConf.RGW_CRYPT_VAULT_SECRET_ENGINE;
import static io.spirula.common.config.RgwConf.RGW_CRYPT_VAULT_TOKEN_FILE;

import com.fasterxml.jackson.databind.JsonNode;
import io.spirula.common.config.Config;
import io.spirula.common.config.ConfigException;
import io.spirula.common.config.Setting;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.env.Futures;
import io.spirula.common.env.TextFile;
import io.spirula.common.http.client.ClientTls;
import io.spirula.common.http.client.HttpCall;
import io.spirula.common.http.client.HttpClient;
import io.spirula.common.http.client.HttpReply;
import io.spirula.common.json.Jackson;
import io.spirula.common.kms.KmsException.Reason;
import io.spirula.common.stream.FutureFailures;
import java.io.IOException;
import java.net.ConnectException;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.Objects;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * The client for the transit secrets engine of Vault and OpenBao. It uses only {@code datakey} and {@code decrypt},
 * because {@code encrypt} would create an unknown key. It sends no {@code associated_data}: {@code datakey} ignores
 * that, so that {@code decrypt} would then fail with it. The client need not be closed.
 */
public final class VaultTransit implements Kms {
    /** The time for a call, including its wait in the queue. */
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    private static final int CONNECTIONS = 16;
    private static final int MAX_QUEUED = 1024;
    private static final int MAX_RESPONSE_BYTES = 16 << 10;
    private static final int MAX_MESSAGE_CHARS = 400;

    /** A response of Vault. */
    record Answer(int status, JsonNode json) {
        String error() {
            return json.path("errors").path(0).asText();
        }

        JsonNode orThrow() {
            if (status != 200) {
                throw new KmsException(Reason.UNAVAILABLE, "status " + status + " " + error());
            }
            return json;
        }
    }

    private final String mount;
    private final String namespace;
    private final @Nullable String tokenFile;
    private final Duration timeout;
    private final HttpClient http = new HttpClient("vault");
    private final ClientTls tls;
    private final ThreadPoolExecutor callers = new ThreadPoolExecutor(
            CONNECTIONS,
            CONNECTIONS,
            10,
            TimeUnit.SECONDS,
            new ArrayBlockingQueue<>(MAX_QUEUED),
            Thread.ofPlatform().daemon().name("vault-", 0).factory());

    VaultTransit(Config config, Duration timeout) {
        this.timeout = timeout;
        option(config, RGW_CRYPT_VAULT_SECRET_ENGINE, "transit( +compat=0)?", "transit, the only supported engine");
        String address =
                option(config, RGW_CRYPT_VAULT_ADDR, "https?://[^/?#@]+(/[^?#]*)?", "a URL such as https://vault:8200");
        String prefix = option(
                config,
                RGW_CRYPT_VAULT_PREFIX,
                "(?!.*/export/encryption-key)[\\w./-]*",
                "the path of the transit engine, such as /v1/transit");
        mount = address.replaceAll("/+$", "")
                + ("/" + (prefix.isEmpty() ? "v1/transit" : prefix) + "/").replaceAll("/+", "/");
        try {
            new URI(mount).parseServerAuthority();
        } catch (URISyntaxException e) {
            throw new ConfigException("rgw_crypt_vault_addr: " + e.getMessage(), e);
        }
        if (address.startsWith("http:") && VaultTls.isConfigured(config)) {
            throw new ConfigException("the options rgw_crypt_vault_ssl_* need an rgw_crypt_vault_addr with https");
        }
        namespace = option(config, RGW_CRYPT_VAULT_NAMESPACE, "\\p{Graph}*", "a name without blanks");
        tokenFile = option(config, RGW_CRYPT_VAULT_AUTH, "token|agent", "token or agent")
                        .equals("agent")
                ? null
                : option(config, RGW_CRYPT_VAULT_TOKEN_FILE, ".+", "a file, or rgw_crypt_vault_auth to agent");
        tls = ClientTls.of(VaultTls.of(config));
        callers.allowCoreThreadTimeOut(true);
    }

    /**
     * Creates the client that the options {@code rgw_crypt_vault_*} describe, and begins to renew its token.
     *
     * @throws ConfigException if an option is missing or invalid
     */
    public static VaultTransit of(Config config) {
        return of(config, TIMEOUT);
    }

    static VaultTransit of(Config config, Duration timeout) {
        VaultTransit vault = new VaultTransit(config, timeout);
        if (vault.tokenFile != null) {
            new VaultTokenRenewal(vault).start(vault.mount + " " + vault.tokenFile);
        }
        return vault;
    }

    private static String option(Config config, Setting<String> option, String pattern, String expected) {
        String value = config.get(option);
        if (!value.matches(pattern)) {
            throw new ConfigException(
                    "to use Vault, set " + option + " to " + expected + "; monitors and servers need it in [global]");
        }
        return value;
    }

    @Override
    public CompletableFuture<GeneratedKey> generateKey(String masterKey) {
        return call(
                        "datakey/plaintext/",
                        masterKey,
                        Jackson.mapper().createObjectNode().put("bits", 256))
                .thenApply(data -> {
                    String ciphertext = data.path("ciphertext").asText();
                    if (!ciphertext.matches("\\p{Graph}{1,1024}")) {
                        throw failure(Reason.UNAVAILABLE, masterKey, "the answer has no ciphertext");
                    }
                    return new GeneratedKey(plaintext(masterKey, data), ciphertext);
                });
    }

    @Override
    public CompletableFuture<Bytes> decrypt(String masterKey, String ciphertext) {
        return call("decrypt/", masterKey, Jackson.mapper().createObjectNode().put("ciphertext", ciphertext))
                .thenApply(data -> plaintext(masterKey, data));
    }

    private Bytes plaintext(String masterKey, JsonNode data) {
        String base64 = data.path("plaintext").asText();
        if (!base64.matches("[A-Za-z0-9+/]{43}=")) {
            throw failure(Reason.UNAVAILABLE, masterKey, "the answer has no key of 32 bytes");
        }
        return Bytes.wrap(Base64.getDecoder().decode(base64));
    }

    private CompletableFuture<JsonNode> call(String operation, String masterKey, JsonNode body) {
        if (!KEY_NAME.matcher(masterKey).matches()) {
            return CompletableFuture.failedFuture(failure(Reason.NOT_FOUND, masterKey, "the name is invalid"));
        }
        long deadlineNanos = System.nanoTime() + timeout.toNanos();
        // A task whose future has timed out in the queue does not run.
        return FutureFailures.attempt(() -> CompletableFuture.supplyAsync(
                        () -> exchange(operation + masterKey, body, deadlineNanos), callers))
                .orTimeout(timeout.toNanos(), TimeUnit.NANOSECONDS)
                .exceptionally(error -> {
                    Throwable cause = Futures.cause(error);
                    throw failure(
                            cause instanceof KmsException known ? known.reason() : Reason.UNAVAILABLE,
                            masterKey,
                            describe(cause));
                });
    }

    /** Explains a failure in one line. */
    String describe(Throwable error) {
        return line(
                switch (Futures.cause(error)) {
                    case TimeoutException e -> "there is no answer after " + timeout.toMillis() + " ms";
                    case SocketTimeoutException e -> "there is no answer after " + timeout.toMillis() + " ms";
                    case ConnectException e -> "there is no connection: " + e.getMessage();
                    case RejectedExecutionException e -> "too many calls are waiting";
                    case Throwable e -> Objects.toString(e.getMessage(), e.toString());
                });
    }

    private JsonNode exchange(String path, JsonNode body, long deadlineNanos) {
        Answer answer = send("POST", mount, path, body.toString(), deadlineNanos);
        if (answer.status == 400) {
            Reason reason = answer.error().contains("key not found") ? Reason.NOT_FOUND : Reason.UNUSABLE;
            throw new KmsException(reason, "status 400 " + answer.error());
        } else if (answer.status == 403) {
            throw !answer.error().contains("invalid token") && hasValidToken(deadlineNanos)
                    ? new KmsException(Reason.DENIED, "status 403 " + answer.error())
                    : new KmsException(
                            Reason.UNAVAILABLE, "the token is expired or invalid: status 403 " + answer.error());
        }
        return answer.orThrow().path("data");
    }

    /** Asks about the token, because OpenBao answers an invalid one as it answers the use of a forbidden key. */
    private boolean hasValidToken(long deadlineNanos) {
        Answer self = send("GET", tokenApi(), "lookup-self", "", deadlineNanos);
        // A token without the default policy may not look itself up. Only a policy's refusal has this form.
        return self.status == 403
                ? self.error().startsWith("1 error occurred") && !self.error().contains("invalid token")
                : self.orThrow().isObject();
    }

    Answer askAboutToken(String method, String operation) {
        return send(
                method, tokenApi(), operation, method.equals("GET") ? "" : "{}", System.nanoTime() + timeout.toNanos());
    }

    private String tokenApi() {
        return mount.replaceFirst("^(https?://.+?)/v1/.*|^(https?://[^/]+).*", "$1$2") + "/v1/auth/token/";
    }

    private Answer send(String method, String api, String path, String body, long deadlineNanos) {
        HttpCall request = new HttpCall(method, URI.create(api + path))
                .header("Content-Type", "application/json")
                .header("X-Vault-Request", "true")
                .body(Bytes.of(body))
                .tls(tls)
                .repeatable() // No operation does harm if it runs twice.
                // A standby names the active node, with the same path. The token follows no other redirect.
                .following(next -> next.getRawPath().endsWith("/" + path))
                .deadline(Duration.ofNanos(deadlineNanos - System.nanoTime()));
        if (tokenFile != null) {
            request.header("X-Vault-Token", token());
        }
        if (!namespace.isEmpty()) {
            request.header("X-Vault-Namespace", namespace);
        }
        HttpReply<Bytes> response = http.fetch(request, MAX_RESPONSE_BYTES).join();
        try {
            return new Answer(
                    response.status(), Jackson.mapper().readTree(response.body().toArray()));
        } catch (IOException e) { // Its message may quote a key.
            throw new KmsException(Reason.UNAVAILABLE, "status " + response.status() + " without JSON");
        }
    }

    /** Reads the token. That happens for each call, because an agent or an operator may replace the file. */
    String token() {
        try {
            String token = TextFile.secret(Path.of(Objects.requireNonNull(tokenFile)));
            if (!token.matches("\\p{Graph}+")) {
                throw new KmsException(Reason.UNAVAILABLE, "there is no token in " + tokenFile);
            }
            return token;
        } catch (IOException e) {
            throw new KmsException(Reason.UNAVAILABLE, "cannot read the token: " + e.getMessage());
        }
    }

    private KmsException failure(Reason reason, String masterKey, String detail) {
        return new KmsException(
                reason, line("cannot use the key " + masterKey + " of Vault at " + mount + ": " + detail));
    }

    private static String line(String text) {
        String line = text.replaceAll("\\P{Graph}+", " ").strip();
        return line.substring(0, Math.min(line.length(), MAX_MESSAGE_CHARS));
    }
}
