package io.spirula.simulator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.kms.WrappingKey;
import io.spirula.it.support.Tier;
import io.spirula.librados.Rados;
import io.spirula.mon.config.ConfigKeyService;
import io.spirula.mon.store.EncryptedStore;
import io.spirula.mon.store.KeyValueStore;
import io.spirula.mon.store.StoreTransaction;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CancellationException;
import java.util.function.BiPredicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Converts the stores of monitors in a running cluster, with a crash after each write of the conversion. */
@Tag(Tier.CI)
class EncryptedMonitorsTest extends ClusterScenario {
    private static final String MARKER = "a marker secret";
    private static final Bytes A = Bytes.of("a".repeat(32));
    private static final Bytes B = Bytes.of("b".repeat(32));

    private final SimCluster cluster = new SimCluster(simulation, 3, 1, 1, new TreeMap<>());
    private final Rados client = await(cluster.connect(cluster.operator()));
    private int secrets;

    /** A disk whose host crashes after the next write. */
    private record CrashingStore(KeyValueStore disk) implements KeyValueStore {
        @Override
        public @Nullable Bytes get(String prefix, String key) {
            return disk.get(prefix, key);
        }

        @Override
        public void scan(String prefix, String from, BiPredicate<String, Bytes> visitor) {
            disk.scan(prefix, from, visitor);
        }

        @Override
        public void scanAll(String fromPrefix, String fromKey, Visitor visitor) {
            disk.scanAll(fromPrefix, fromKey, visitor);
        }

        @Override
        public void apply(StoreTransaction transaction) {
            disk.apply(transaction);
            throw new CancellationException();
        }

        @Override
        public void close() {}
    }

    EncryptedMonitorsTest() {
        super(1);
    }

    @Override
    SimCluster cluster() {
        return cluster;
    }

    private void addSecret() {
        String json = "{'prefix':'config-key set','key':'k" + secrets++ + "','val':'" + MARKER + "'}";
        await(client.async().monCommand(json.replace('\'', '"'))).orThrow();
    }

    private void convert(SimMonitor monitor, WrappingKey key) {
        monitor.crash();
        int crashes = 0;
        while (catchThrowable(
                        () -> EncryptedStore.open(new CrashingStore(monitor.stored()), key, simulation.newRandom())
                                .rewrap(key))
                instanceof CancellationException) {
            assertThat(++crashes).isLessThan(100);
        }
        assertThat(crashes).isGreaterThan(2);
        monitor.restart(key);
        addSecret();
        awaitAllSecrets();
    }

    private void awaitAllSecrets() {
        await(
                "all secrets on all monitors",
                () -> cluster.monitors().stream()
                        .allMatch(monitor -> monitor.status().quorum().size() == 3
                                && IntStream.range(0, secrets)
                                        .allMatch(i -> Objects.equals(
                                                Bytes.of(MARKER),
                                                monitor.store().get(ConfigKeyService.KEYS, "k" + i)))));
    }

    private static boolean revealsMarker(SimMonitor monitor) {
        List<Bytes> values = new ArrayList<>();
        monitor.stored().scanAll("", "", (_, _, value) -> values.add(value));
        return values.stream().anyMatch(value -> value.utf8().contains(MARKER));
    }

    @Test
    void monitorsWithDifferentKeysAgreeAndCopyEachOthersStores() {
        while (secrets < 80) {
            addSecret();
        }
        cluster.monitors().forEach(monitor -> convert(monitor, WrappingKey.ofBytes(A)));
        SimMonitor last = cluster.monitors().getLast();
        convert(last, WrappingKey.ofBytes(B, A));
        last.crash();
        last.replaceDisk();
        last.restart(WrappingKey.ofBytes(B));
        awaitAllSecrets();
        assertThat(cluster.monitors()).noneMatch(EncryptedMonitorsTest::revealsMarker);

        convert(last, WrappingKey.ofBytes(Bytes.EMPTY, B));

        assertThat(revealsMarker(last)).isTrue();
    }
}
