package io.spirula.common.kms;

import static io.spirula.common.config.GlobalConf.WRAPPING_KEY;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import io.spirula.common.aws.Hmac;
import io.spirula.common.config.Config;
import io.spirula.common.config.ConfigException;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.env.Futures;
import io.spirula.common.types.EntityName;
import io.spirula.common.types.EntityType;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The keys from outside that protect the keys on a daemon's disks: the entries of the option {@code wrapping_key}. The
 * first entry wraps, and all unwrap. Any thread may use it. Futures are complete at once, except those for a key in
 * Vault, which complete on another thread within a deadline.
 *
 * <p>A wrapped key is one of these texts: {@code none::HEX}, {@code key:FINGERPRINT:HEX} or
 * {@code vault:NAME:HEX:CIPHERTEXT}. In the last one, HEX is wrapped by a key that Vault has generated.
 */
public final class WrappingKey {
    /** The variable of the environment that sets the option. Only the command line has priority over it. */
    public static final String VARIABLE = "SPIRULA_WRAPPING_KEY";

    /** No key: wrapped keys are in plain text. */
    public static final WrappingKey NONE = new WrappingKey(List.of(new Plain()));

    private static final Pattern WRAPPED = Pattern.compile(
            "(?<label>(none|key|vault):[\\w.-]*:)" + "(?<hex>[0-9a-f]{64}|[0-9a-f]{80})(:(?<ciphertext>\\S+))?");

    private static final Pattern VERSION = Pattern.compile("vault:v(\\d{1,9}):[^:]*$");

    /** Longer than a request's wait for Vault, because a start fails with this call, and a starting machine is busy. */
    private static final Duration VAULT_TIMEOUT = Duration.ofSeconds(45);

    private static final Logger LOG = LoggerFactory.getLogger(WrappingKey.class);

    private final List<Source> sources;

    private sealed interface Source {
        /** Returns the start of the texts that this source has wrapped. */
        String label();
    }

    private record Plain() implements Source {
        @Override
        public String label() {
            return "none::";
        }
    }

    private record Local(Bytes secret) implements Source {
        @Override
        public String label() {
            return "key:"
                    + Hmac.hex(Hmac.sha256(secret.toArray(), "fingerprint")).substring(0, 8) + ":";
        }
    }

    private record Remote(Kms kms, String name) implements Source {
        @Override
        public String label() {
            return "vault:" + name + ":";
        }
    }

    private WrappingKey(List<Source> sources) {
        this.sources = sources;
    }

    /**
     * Reads the keys that a configuration or this process's environment names. Does not wait for Vault.
     *
     * @throws ConfigException if the option is invalid, or a key cannot be read
     */
    public static WrappingKey of(Config config) {
        return of(config, System.getenv());
    }

    /** Reads the keys like {@link #of(Config)}, with the given variables of the environment. */
    public static WrappingKey of(Config config, Map<String, String> environment) {
        String list = entries(config, environment);
        return list.isBlank()
                ? NONE
                : new WrappingKey(Stream.of(list.split(",", -1))
                        .map(entry -> source(entry.strip(), config, environment))
                        .toList());
    }

    /** Reads the keys of a tool for monitors' stores and backups: its own, or else those of the section [mon]. */
    public static WrappingKey ofMonitorTool(Config config, Map<String, String> environment) {
        WrappingKey own = of(config, environment);
        return own == NONE ? of(config.as(new EntityName(EntityType.MON, "")), environment) : own;
    }

    private static String entries(Config config, Map<String, String> environment) {
        String list = environment.getOrDefault(VARIABLE, "");
        return list.isBlank() || config.sources(WRAPPING_KEY.option()).containsKey(Config.Source.CMDLINE)
                ? config.get(WRAPPING_KEY)
                : list;
    }

    /** Returns the first entry of a valid option, in a form that another process of this host can use. */
    public static String firstEntry(Config config, Map<String, String> environment) {
        String entry = entries(config, environment).split(",", -1)[0].strip();
        String name = entry.substring(entry.indexOf(':') + 1);
        if (entry.startsWith("credential:")) {
            return "file:" + Path.of(environment.getOrDefault("CREDENTIALS_DIRECTORY", ""), name);
        }
        return entry.startsWith("file:") ? "file:" + Path.of(name).toAbsolutePath() : entry;
    }

    /** Returns the equivalent of a list of key files, each of 32 bytes. An empty key stands for {@code none}. */
    public static WrappingKey ofBytes(Bytes... keys) {
        return keys.length == 0
                ? NONE
                : new WrappingKey(Stream.of(keys)
                        .<Source>map(key -> key.isEmpty() ? new Plain() : new Local(checked(key)))
                        .toList());
    }

    private static Bytes checked(Bytes key) {
        if (key.size() != AesKeyWrap.KEY_BYTES) {
            throw new IllegalArgumentException("a key has 32 bytes and not " + key.size());
        }
        return key;
    }

    private static Source source(String entry, Config config, Map<String, String> environment) {
        String name = entry.substring(entry.indexOf(':') + 1);
        if (entry.equals("none")) {
            return new Plain();
        }
        if (entry.matches("file:.+")) {
            return new Local(KeyFile.read(Path.of(name)));
        }
        if (entry.matches("credential:[^/]+")) {
            String directory = environment.get("CREDENTIALS_DIRECTORY");
            if (directory == null) {
                throw new ConfigException("wrapping_key: systemd has not passed the credential " + name
                        + ": add LoadCredential= to the unit, or set " + VARIABLE + "=file:PATH");
            }
            return new Local(KeyFile.read(Path.of(directory, name)));
        }
        if (entry.startsWith("vault:") && Kms.KEY_NAME.matcher(name).matches()) {
            return new Remote(VaultTransit.of(config, VAULT_TIMEOUT), name);
        }
        // The message omits the entry, which may be a key that was given by mistake.
        throw new ConfigException(
                "wrapping_key: write file:PATH, credential:NAME, vault:KEY or none, with commas between");
    }

    /** Wraps a key of 32 bytes with the first entry. Fails with a {@link WrappingKeyException} if Vault does. */
    public CompletableFuture<String> wrap(Bytes key) {
        byte[] plain = checked(key).toArray();
        return switch (sources.getFirst()) {
            case Plain none -> completedFuture(none.label() + key.hex());
            case Local local ->
                completedFuture(local.label()
                        + AesKeyWrap.wrap(local.secret.toArray(), plain).hex());
            case Remote remote ->
                explained(remote.kms.generateKey(remote.name))
                        .thenApply(generated -> remote.label()
                                + AesKeyWrap.wrap(generated.plaintext().toArray(), plain)
                                        .hex() + ":" + generated.ciphertext());
        };
    }

    /**
     * Unwraps a key. One in plain text needs no entry. Fails with a {@link WrappingKeyException} if no entry fits, the
     * text is damaged, or Vault fails.
     */
    public CompletableFuture<Bytes> unwrap(String wrapped) {
        Matcher parts = WRAPPED.matcher(wrapped);
        if (!parts.matches()) {
            return failedFuture(new WrappingKeyException("a stored key is damaged, or a later release has wrapped it"));
        }
        Bytes stored = Bytes.ofHex(parts.group("hex"));
        if (NONE.isCurrent(wrapped)) {
            return completedFuture(stored);
        }
        return secretFor(parts).thenApply(secret -> {
            Bytes key = AesKeyWrap.unwrap(secret.toArray(), stored);
            if (key == null) {
                throw new WrappingKeyException("a stored key that " + describe(wrapped) + " has wrapped is damaged");
            }
            return key;
        });
    }

    private CompletableFuture<Bytes> secretFor(Matcher parts) {
        for (Source source : sources) {
            boolean fits = source.label().equals(parts.group("label"));
            if (fits && source instanceof Local local) {
                return completedFuture(local.secret);
            }
            if (fits && source instanceof Remote remote) {
                return explained(remote.kms.decrypt(remote.name, String.valueOf(parts.group("ciphertext"))));
            }
        }
        return failedFuture(new WrappingKeyException("the stored keys are wrapped by " + describe(parts.group())
                + ", but the option wrapping_key (--wrapping-key, " + VARIABLE + ") gives " + this));
    }

    private static <T> CompletableFuture<T> explained(CompletableFuture<T> call) {
        return call.exceptionally(error -> {
            Throwable cause = Futures.cause(error);
            throw new WrappingKeyException("wrapping_key: " + cause.getMessage(), cause);
        });
    }

    /** Returns whether the first entry has wrapped a key. */
    public boolean isCurrent(String wrapped) {
        return wrapped.startsWith(sources.getFirst().label());
    }

    /**
     * Returns whether a key is {@linkplain #isCurrent current}, and no later version of the key in Vault exists. A
     * token that may only decrypt cannot learn that, and keeps the version.
     */
    public CompletableFuture<Boolean> isLatest(String wrapped) {
        if (!isCurrent(wrapped) || !(sources.getFirst() instanceof Remote remote)) {
            return completedFuture(isCurrent(wrapped));
        }
        return remote.kms.generateKey(remote.name).handle((generated, error) -> {
            if (error != null) {
                LOG.warn(
                        "the wrapping key stays at version {}: {}",
                        version(wrapped),
                        Futures.cause(error).getMessage());
            }
            return error != null || version(generated.ciphertext()) <= version(wrapped);
        });
    }

    /** Returns the version of the key in Vault that has wrapped a key, or 0 for other keys. */
    public static int version(String wrapped) {
        Matcher version = VERSION.matcher(wrapped);
        return version.find() ? Integer.parseInt(version.group(1)) : 0;
    }

    /** Returns whether {@link #wrap} leaves keys in plain text. */
    public boolean isNone() {
        return sources.getFirst() instanceof Plain;
    }

    /** Returns whether any entry names this key in Vault. */
    public boolean usesVaultKey(String name) {
        return sources.stream().anyMatch(source -> source instanceof Remote remote && remote.name.equals(name));
    }

    /** Names the key that has wrapped a key: "none", "key file 1a2b3c4d" (also a credential) or "Vault key NAME". */
    public static String describe(String wrapped) {
        String[] parts = wrapped.split(":", 3);
        return switch (parts.length == 3 ? parts[0] : "") {
            case "none" -> "none";
            case "key" -> "key file " + parts[1];
            case "vault" -> "Vault key " + parts[1];
            default -> "an unknown key";
        };
    }

    /** Names each entry as {@link #describe} does. */
    public List<String> names() {
        return sources.stream().map(source -> describe(source.label())).toList();
    }

    /** Names the entries as {@link #describe} does. */
    @Override
    public String toString() {
        return String.join(", ", names());
    }
}
