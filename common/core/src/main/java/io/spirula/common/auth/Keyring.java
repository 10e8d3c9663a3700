package io.spirula.common.auth;

import static io.spirula.common.config.GlobalConf.KEY;
import static io.spirula.common.config.GlobalConf.KEYFILE;
import static io.spirula.common.config.GlobalConf.KEYRING;

import io.spirula.common.config.Config;
import io.spirula.common.encoding.MalformedInput;
import io.spirula.common.env.TextFile;
import io.spirula.common.types.EntityName;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Collections;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The contents of a keyring file: entities with their keys and capabilities. Immutable. Ceph: KeyRing.
 *
 * @param missing the keyring files that do not exist, separated by commas; empty if a file was found or none was needed
 * @param unusable the entities whose keys have unknown types, each with a message; they are not among the entries
 */
public record Keyring(
        SortedMap<EntityName, EntityAuth> entries, String missing, SortedMap<EntityName, String> unusable) {
    public static final Keyring EMPTY = new Keyring(new TreeMap<>());

    public Keyring {
        entries = Collections.unmodifiableSortedMap(new TreeMap<>(entries));
        unusable = Collections.unmodifiableSortedMap(new TreeMap<>(unusable));
    }

    public Keyring(SortedMap<EntityName, EntityAuth> entries) {
        this(entries, "", new TreeMap<>());
    }

    public static Keyring of(EntityName name, CryptoKey key) {
        return EMPTY.with(name, new EntityAuth(key, Map.of()));
    }

    /**
     * Reads a keyring file.
     *
     * @throws IOException if the file cannot be read as text
     * @throws MalformedInput if its contents are invalid; the message names the file and the line
     */
    public static Keyring load(Path file) throws IOException {
        try {
            return KeyringParser.parse(TextFile.read(file), file + ": ");
        } catch (MalformedInput e) {
            throw new MalformedInput(file + ": " + e.getMessage(), e);
        }
    }

    /**
     * Returns a keyring with the key of this process. The key comes from the option {@code key}, else from the file
     * {@code keyfile}, else from the first existing file of {@code keyring}. The keyring is empty if there is none of
     * them. Ceph: KeyRing::from_ceph_context.
     *
     * @throws UnknownKeyType if the key of this process has an unknown type; other entities' keys may have any type
     */
    public static Keyring configured(Config config) throws IOException {
        return configured(config, config.get(KEYRING));
    }

    /**
     * Returns a keyring with the key of this process, like {@link #configured(Config)}, but searches {@code files} if
     * the option {@code keyring} is not set.
     */
    public static Keyring configured(Config config, String files) throws IOException {
        String key = config.get(KEY);
        String keyFile = config.get(KEYFILE);
        if (!key.isEmpty() || !keyFile.isEmpty()) {
            String text = key.isEmpty() ? TextFile.secret(Path.of(keyFile)) : key.strip();
            if (text.isEmpty()) {
                throw new MalformedInput((key.isEmpty() ? keyFile : "the option key") + " is empty");
            }
            return of(config.name(), CryptoKey.parse(text));
        }
        String list = config.ifSet(KEYRING).orElse(files);
        for (String file : list.split("[,;]")) {
            if (!file.isBlank() && Files.exists(Path.of(file.strip()))) {
                return load(Path.of(file.strip())).requireUsable(config.name());
            }
        }
        return new Keyring(new TreeMap<>(), list, new TreeMap<>());
    }

    public static Keyring parse(String text) {
        return KeyringParser.parse(text, "");
    }

    /**
     * Checks that the key of an entity, if there is one, has a supported type. Returns this keyring.
     *
     * @throws UnknownKeyType if it has a key of an unknown type for the entity
     */
    public Keyring requireUsable(EntityName name) {
        String complaint = unusable.get(name);
        if (complaint != null) {
            throw new UnknownKeyType(complaint);
        }
        return this;
    }

    /**
     * Checks that all keys have supported types, and returns this keyring. Use it before copying a keyring, because
     * keys of unknown types would be lost.
     *
     * @throws UnknownKeyType if any key has an unknown type
     */
    public Keyring requireAllUsable() {
        return unusable.isEmpty() ? this : requireUsable(unusable.firstKey());
    }

    public @Nullable EntityAuth find(EntityName name) {
        return entries.get(name);
    }

    /** Returns upstream Ceph's error message for an entity without a key. */
    public String missingKeyMessage(EntityName name) {
        return missing.isEmpty()
                ? "no key for " + name + " in the keyring: name one with --keyring"
                : "unable to find a keyring on " + missing + ": (2) No such file or directory";
    }

    /** Returns the key of an entity, or null if it has none. */
    public @Nullable CryptoKey key(EntityName name) {
        EntityAuth auth = entries.get(name);
        return auth == null || auth.key().isEmpty() ? null : auth.key();
    }

    public Keyring with(EntityName name, EntityAuth auth) {
        TreeMap<EntityName, EntityAuth> more = new TreeMap<>(entries);
        more.put(name, auth);
        return new Keyring(more);
    }

    /** Returns this keyring with a random key for an entity: of type aes for a client, and else aes256k. */
    public Keyring withNewKey(EntityName name, Map<String, String> caps, RandomGenerator random, Instant now) {
        return with(
                name,
                new EntityAuth(CryptoKey.generate(KeyTypePolicy.DEFAULT.ofNewKey(name.type()), random, now), caps));
    }

    /** Returns the text of the keyring file, as {@code ceph auth get} and ceph-authtool print it. */
    public String print() {
        StringBuilder out = new StringBuilder();
        entries.forEach((name, auth) -> {
            out.append('[').append(name).append("]\n\tkey = ");
            out.append(auth.key().toBase64()).append('\n');
            auth.caps()
                    .forEach((service, caps) -> out.append("\tcaps ")
                            .append(service)
                            .append(" = \"")
                            .append(caps.replace("\\", "\\\\").replace("\"", "\\\""))
                            .append("\"\n"));
        });
        return out.toString();
    }

    /** Lists the entities without their keys, which must not appear in logs. */
    @Override
    public String toString() {
        return "keyring of " + entries.keySet();
    }
}
