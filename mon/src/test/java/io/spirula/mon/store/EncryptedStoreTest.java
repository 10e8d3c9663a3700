package io.spirula.mon.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.spirula.common.config.ConfigException;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.kms.WrappingKey;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class EncryptedStoreTest extends KeyValueStoreContract {
    private static final Bytes A = Bytes.of("a".repeat(32));
    private static final Bytes B = Bytes.of("b".repeat(32));

    private final RandomGenerator random = new SplittableRandom(1);
    private final Map<String, Bytes> values = new TreeMap<>();

    @TempDir
    Path directory;

    @Override
    KeyValueStore open() {
        return start(new MemoryKeyValueStore(), WrappingKey.ofBytes(A));
    }

    private EncryptedStore start(KeyValueStore disk, WrappingKey key) {
        return EncryptedStore.open(disk, key, random).rewrap(key);
    }

    /** Creates a store of several batches. Its values are random, so that compression does not hide them. */
    private void create(Path where, Bytes key) {
        StoreTransaction all = StoreFormat.mark();
        for (int i = 0; i < 520; i++) {
            byte[] value = new byte[32];
            random.nextBytes(value);
            values.put("key" + i, Bytes.wrap(value));
            all.put("prefix" + i % 3, "key" + i, Bytes.wrap(value));
        }
        try (KeyValueStore store = EncryptedStore.create(where, WrappingKey.ofBytes(key), random)) {
            store.apply(all);
        }
    }

    private static Map<String, Bytes> contents(KeyValueStore store) {
        Map<String, Bytes> all = new TreeMap<>();
        store.scanAll("", "", (prefix, key, value) -> prefix.equals(StoreFormat.PREFIX) || all.put(key, value) == null);
        return all;
    }

    private static String files(Path where) throws IOException {
        StringBuilder all = new StringBuilder();
        try (Stream<Path> files = Files.list(where)) {
            for (Path file : files.sorted().toList()) {
                all.append(file).append(Files.readString(file, StandardCharsets.ISO_8859_1));
            }
        }
        return all.toString();
    }

    private static long found(Map<String, Bytes> wanted, Path where) throws IOException {
        String files = files(where);
        return wanted.values().stream()
                .filter(value -> files.contains(new String(value.toArray(), StandardCharsets.ISO_8859_1)))
                .count();
    }

    /** Returns a store that fails after some writes and compactions. */
    private static KeyValueStore crashing(KeyValueStore disk, int steps) {
        AtomicInteger left = new AtomicInteger(steps);
        return (KeyValueStore) Proxy.newProxyInstance(
                KeyValueStore.class.getClassLoader(), new Class<?>[] {KeyValueStore.class}, (_, method, arguments) -> {
                    if (method.getName().matches("apply|compact") && left.getAndDecrement() == 0) {
                        throw new StoreFailure("crash");
                    }
                    return method.invoke(disk, arguments);
                });
    }

    @ParameterizedTest
    @CsvSource({"'', a", "a, b", "a, ''"})
    void aConversionSurvivesACrashAtEachStepAndLeavesNoOldValueInAFile(String from, String to) throws IOException {
        Bytes before = Bytes.of(from.repeat(32));
        Bytes after = Bytes.of(to.repeat(32));
        WrappingKey both = WrappingKey.ofBytes(after, before);
        for (int steps = 0; steps <= 5; steps++) {
            Path where = directory.resolve("store" + steps);
            create(where, before);
            Map<String, Bytes> old;
            try (KeyValueStore disk = RocksKeyValueStore.open(where)) {
                old = contents(disk);
                assertThat(found(old, where)).isGreaterThan(old.size() / 2);
                KeyValueStore failing = crashing(disk, steps);
                assertThat(catchThrowable(() -> start(failing, both)) == null).isEqualTo(steps == 5);
            }
            try (KeyValueStore disk = RocksKeyValueStore.open(where)) {
                assertThat(contents(start(disk, both))).isEqualTo(values);
                assertThat(contents(start(disk, WrappingKey.ofBytes(after)))).isEqualTo(values);
                assertThat(disk.number(StoreFormat.PREFIX, StoreFormat.KEY)).isEqualTo(to.isEmpty() ? 1 : 2);
            }
            assertThat(found(old, where)).isZero();
        }
    }

    @Test
    void aMissingOrWrongKeyChangesNoFile() throws IOException {
        create(directory, A);
        String before = files(directory);

        for (WrappingKey key : List.of(WrappingKey.NONE, WrappingKey.ofBytes(B))) {
            assertThatThrownBy(() -> EncryptedStore.open(directory, key, random))
                    .isInstanceOf(ConfigException.class)
                    .hasMessageContaining("wrapping_key");
        }
        assertThat(files(directory)).isEqualTo(before);
        assertThat(found(values, directory)).isZero();
    }

    @Test
    void aValueUnderAnotherNameIsDamage() {
        KeyValueStore disk = new MemoryKeyValueStore();
        KeyValueStore store = start(disk, WrappingKey.ofBytes(A));
        store.apply(new StoreTransaction().put("p", "secret", B));

        disk.apply(new StoreTransaction().put("p", "public", Objects.requireNonNull(disk.get("p", "secret"))));

        assertThatThrownBy(() -> store.get("p", "public")).isInstanceOf(StoreFailure.class);
    }

    @ParameterizedTest
    @CsvSource({"'', own", "known, own", "own, ''", "own, known"})
    void aConversionThatNoMonitorHasBegunIsRefused(String to, String from) {
        KeyValueStore disk = new MemoryKeyValueStore();
        start(disk, WrappingKey.ofBytes(A)).apply(new StoreTransaction().put("p", "secret", B));
        String own = new Decoder(Objects.requireNonNull(disk.get(StoreFormat.PREFIX, "encryption")))
                .struct(1, (in, _) -> List.of(in.string(), in.string()))
                .getLast();
        Map<String, String> keys = Map.of("", "", "own", own, "known", "none::" + B.hex());
        Encoder header = new Encoder()
                .struct(
                        1,
                        1,
                        out -> out.string("CONVERTING")
                                .string(keys.getOrDefault(to, ""))
                                .string(keys.getOrDefault(from, ""))
                                .string("")
                                .string("")
                                .bytes(A));
        disk.apply(new StoreTransaction().put(StoreFormat.PREFIX, "encryption", header.toBytes()));
        Map<String, Bytes> before = contents(disk);

        assertThatThrownBy(() -> start(disk, WrappingKey.ofBytes(A))).hasMessageContaining("no monitor has begun");
        assertThat(contents(disk)).isEqualTo(before);
    }

    @Test
    void aStoreWithoutAReadableHeaderOrItsMarkIsRefused() {
        for (StoreTransaction damage : List.of(
                new StoreTransaction().erase(StoreFormat.PREFIX, "encryption"),
                new StoreTransaction().put(StoreFormat.PREFIX, "encryption", A),
                new StoreTransaction().erase(StoreFormat.PREFIX, StoreFormat.KEY),
                StoreFormat.mark())) {
            Path where = directory.resolve("store" + random.nextLong());
            create(where, A);
            try (KeyValueStore disk = RocksKeyValueStore.open(where)) {
                disk.apply(damage);
            }

            assertThatThrownBy(() -> EncryptedStore.open(where, WrappingKey.ofBytes(A), random))
                    .isInstanceOf(StoreFailure.class);
        }
    }
}
