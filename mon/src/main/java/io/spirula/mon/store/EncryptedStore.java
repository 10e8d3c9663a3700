package io.spirula.mon.store;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.encoding.MalformedInput;
import io.spirula.common.kms.EncryptionAtRest;
import io.spirula.common.kms.SealingKey;
import io.spirula.common.kms.WrappingKey;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.BiPredicate;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A monitor's store whose values are encrypted with a {@link SealingKey} of this monitor alone. Names stay readable,
 * and each value is bound to its name. Without a wrapping key, the underlying store holds exactly what it is given.
 *
 * <p>To begin or end the encryption, or to change the key, all values are rewritten in their order. Each batch also
 * stores the position of the next one, so a conversion resumes after a crash. No monitor runs on a half converted
 * store.
 *
 * <p>Changed values are detected. Deleted values, older values and a replacement of the whole store are not.
 */
public final class EncryptedStore implements KeyValueStore {
    private static final Logger LOG = LoggerFactory.getLogger(EncryptedStore.class);
    private static final String HEADER = "encryption";
    private static final int BATCH_VALUES = 256;
    private static final int BATCH_BYTES = 4 << 20;

    private final KeyValueStore disk;
    private final SealingKey key;
    private final RandomGenerator random;

    private enum Phase {
        CONVERTING,
        COMPACTING,
        DONE
    }

    /**
     * The stored state of the encryption.
     *
     * @param key the wrapped key of the values
     * @param former while converting, the wrapped key of the values from {@code nextPrefix} and {@code nextName} on
     * @param proof while converting, the authentication of the other components by both keys. Without it, whoever can
     *     write to the disk could have the store converted to a key of their own, or have plain values taken into it.
     */
    private record Header(Phase phase, String key, String former, String nextPrefix, String nextName, Bytes proof) {
        Header(Phase phase, String key) {
            this(phase, key, "", "", "", Bytes.EMPTY);
        }

        static Header decode(@Nullable Bytes stored) {
            if (stored == null) {
                return new Header(Phase.DONE, "");
            }
            try {
                return new Decoder(stored)
                        .struct(
                                1,
                                (in, _) -> new Header(
                                        Phase.valueOf(in.string()),
                                        in.string(),
                                        in.string(),
                                        in.string(),
                                        in.string(),
                                        in.bytes()));
            } catch (MalformedInput | IllegalArgumentException e) {
                throw damaged("its encryption header is unreadable", e);
            }
        }

        StoreTransaction write() {
            if (phase == Phase.DONE && key.isEmpty()) {
                return StoreFormat.mark().erase(StoreFormat.PREFIX, HEADER);
            }
            Encoder encoded = new Encoder()
                    .struct(
                            1,
                            1,
                            out -> out.string(phase.name())
                                    .string(key)
                                    .string(former)
                                    .string(nextPrefix)
                                    .string(nextName)
                                    .bytes(proof));
            return new StoreTransaction()
                    .put(StoreFormat.PREFIX, StoreFormat.KEY, StoreFormat.ENCRYPTED)
                    .put(StoreFormat.PREFIX, HEADER, encoded.toBytes());
        }
    }

    private EncryptedStore(KeyValueStore disk, SealingKey key, RandomGenerator random) {
        this.disk = disk;
        this.key = key;
        this.random = random;
    }

    /**
     * Creates an empty store. The first transaction must contain {@link StoreFormat#mark}.
     *
     * @throws ConfigException if Vault fails; nothing has been created then
     */
    public static EncryptedStore create(Path directory, WrappingKey wrapping, RandomGenerator random) {
        SealingKey key = SealingKey.generate(wrapping, random);
        return new EncryptedStore(RocksKeyValueStore.create(directory), key, random);
    }

    /** Throws a {@link ConfigException} if a store needs another wrapping key. Changes no file. */
    public static void requireKey(Path directory, WrappingKey wrapping) {
        Header header = Header.decode(RocksKeyValueStore.peek(directory, StoreFormat.PREFIX, HEADER));
        for (String wrapped : List.of(header.key, header.former)) {
            SealingKey.unwrap(wrapping, wrapped, "the store at '" + directory + "'");
        }
    }

    /**
     * Opens the store in a directory.
     *
     * @throws ConfigException if the wrapping key is missing or wrong; no file has changed then
     * @throws StoreFailure if the store is missing, locked or damaged
     */
    public static EncryptedStore open(Path directory, WrappingKey wrapping, RandomGenerator random) {
        requireKey(directory, wrapping);
        KeyValueStore disk = RocksKeyValueStore.open(directory);
        try {
            return open(disk, wrapping, random);
        } catch (RuntimeException e) {
            disk.close();
            throw e;
        }
    }

    /**
     * Opens a store with the key that it has, and completes an interrupted conversion.
     *
     * @throws ConfigException if the wrapping key is missing or wrong
     */
    public static EncryptedStore open(KeyValueStore disk, WrappingKey wrapping, RandomGenerator random) {
        Header header = Header.decode(disk.get(StoreFormat.PREFIX, HEADER));
        String what = "the monitor's store";
        var store = new EncryptedStore(disk, SealingKey.unwrap(wrapping, header.key, what), random);
        if (header.phase != Phase.DONE) {
            SealingKey former = SealingKey.unwrap(wrapping, header.former, what);
            if (header.phase == Phase.CONVERTING) {
                store.requireProof(former, header);
            }
            store.convert(new EncryptedStore(disk, former, random), header);
        }
        return store;
    }

    /**
     * Returns this store as the first entry of a wrapping key protects it. Afterwards, this object may only be closed.
     * All values get a new key, so that the former wrapping key and an old copy together do not open the store.
     */
    public EncryptedStore rewrap(WrappingKey wrapping) {
        if (key.isCurrent(wrapping)) {
            return this;
        }
        var next = new EncryptedStore(disk, SealingKey.generate(wrapping, random), random);
        LOG.warn(
                "changing the wrapping key of the monitor's store from {} to {}",
                key,
                key.toString().equals(next.key.toString())
                        ? "its version " + WrappingKey.version(next.key.wrapped())
                        : next.key);
        next.convert(this, next.converting(key, "", ""));
        return next;
    }

    private Header converting(SealingKey former, String nextPrefix, String nextName) {
        String context = proofContext(former, nextPrefix, nextName);
        Bytes proof = key.seal(context, former.seal(context, Bytes.EMPTY, random), random);
        return new Header(Phase.CONVERTING, key.wrapped(), former.wrapped(), nextPrefix, nextName, proof);
    }

    private void requireProof(SealingKey former, Header header) {
        String context = proofContext(former, header.nextPrefix, header.nextName);
        try {
            former.open(context, key.open(context, header.proof));
        } catch (MalformedInput e) {
            throw damaged("it records a change of its key that no monitor has begun", e);
        }
    }

    private String proofContext(SealingKey former, String nextPrefix, String nextName) {
        return String.join("\0", StoreFormat.PREFIX, key.wrapped(), former.wrapped(), nextPrefix, nextName);
    }

    private static StoreFailure damaged(String reason, RuntimeException cause) {
        return new StoreFailure(
                "the monitor's store is damaged, because " + reason + ": see docs/operate/backup.md", cause);
    }

    private void convert(EncryptedStore former, Header start) {
        Header header = start;
        while (header.phase == Phase.CONVERTING) {
            Batch batch = new Batch(former.key);
            former.scanAll(header.nextPrefix, header.nextName, batch);
            header = batch.after;
            disk.apply(batch.values.append(header.write()));
        }
        disk.compact();
        disk.apply(new Header(Phase.DONE, key.wrapped()).write());
    }

    /** Encrypts the next values of a conversion. */
    private final class Batch implements Visitor {
        private final SealingKey former;
        private final StoreTransaction values = new StoreTransaction();
        private Header after = new Header(Phase.COMPACTING, key.wrapped());
        private long bytes;

        Batch(SealingKey former) {
            this.former = former;
        }

        @Override
        public boolean visit(String prefix, String name, Bytes value) {
            if (bytes >= BATCH_BYTES || values.changes().size() >= BATCH_VALUES) {
                after = converting(former, prefix, name);
                return false;
            }
            if (!prefix.equals(StoreFormat.PREFIX)) {
                values.put(prefix, name, seal(prefix, name, value));
                bytes += value.size();
            }
            return true;
        }
    }

    static boolean hasHeader(KeyValueStore disk) {
        return disk.get(StoreFormat.PREFIX, HEADER) != null;
    }

    /** Returns the entries of {@code ceph mon metadata} that describe the encryption. */
    public Map<String, String> metadata() {
        return key.isNone() ? Map.of() : Map.of(EncryptionAtRest.STORE_KEY, key.toString());
    }

    private Bytes seal(String prefix, String name, Bytes plain) {
        return key.seal(prefix + '\0' + name, plain, random);
    }

    private Bytes decrypt(String prefix, String name, Bytes stored) {
        try {
            return key.isNone() || prefix.equals(StoreFormat.PREFIX) ? stored : key.open(prefix + '\0' + name, stored);
        } catch (MalformedInput e) {
            throw damaged(prefix + "/" + name + " cannot be decrypted", e);
        }
    }

    @Override
    public @Nullable Bytes get(String prefix, String name) {
        Bytes stored = disk.get(prefix, name);
        return stored == null ? null : decrypt(prefix, name, stored);
    }

    @Override
    public void scan(String prefix, String from, BiPredicate<String, Bytes> visitor) {
        disk.scan(prefix, from, (name, stored) -> visitor.test(name, decrypt(prefix, name, stored)));
    }

    @Override
    public void scanAll(String fromPrefix, String fromKey, Visitor visitor) {
        disk.scanAll(
                fromPrefix,
                fromKey,
                (prefix, name, stored) -> visitor.visit(prefix, name, decrypt(prefix, name, stored)));
    }

    @Override
    public void apply(StoreTransaction transaction) {
        if (key.isNone()) {
            disk.apply(transaction);
            return;
        }
        StoreTransaction sealed = new StoreTransaction();
        for (StoreTransaction.Change change : transaction.changes()) {
            if (change.prefix().equals(StoreFormat.PREFIX)) { // The mark of a new store.
                sealed.append(new Header(Phase.DONE, key.wrapped()).write());
            } else if (change instanceof StoreTransaction.Put(String prefix, String name, Bytes value)) {
                sealed.put(prefix, name, seal(prefix, name, value));
            } else {
                sealed.add(change);
            }
        }
        disk.apply(sealed);
    }

    @Override
    public void compact() {
        disk.compact();
    }

    @Override
    public Bytes sealBackup(Bytes plain) {
        return key.sealFile(plain, random);
    }

    @Override
    public @Nullable DiskUsage diskUsage() {
        return disk.diskUsage();
    }

    @Override
    public void close() {
        disk.close();
    }
}
