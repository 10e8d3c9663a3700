package io.spirula.rgw.journal;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.stream.AsyncLoop;
import io.spirula.rgw.store.AttributeChange;
import io.spirula.rgw.store.BlobStore;
import io.spirula.rgw.store.GatewayStore;
import io.spirula.rgw.store.MemoryStore;
import io.spirula.rgw.store.StoreRepair;
import io.spirula.rgw.store.StoreRepair.RowRange;
import io.spirula.rgw.store.VirtualReactor;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Compares a journal with a sorted map. Writers, compactions and readers run at once, and their calls interleave. */
class PoolJournalTest {
    private static final int KEYS = 300;

    private final Random random = new Random(0);
    private final VirtualReactor reactor = new VirtualReactor();
    private final BlobStore pool = new MemoryStore().blobs("pool");
    private final Set<String> pieces = new HashSet<>();
    private final List<Runnable> calls = new ArrayList<>();
    private Map<String, Bytes> headAttributes = Map.of();

    /** The bucket's index, with its tombstones. Each change has a later time. */
    private final NavigableMap<JournalEntry, JournalEntry> index = new TreeMap<>(JournalEntry.ORDER);

    /** The newest states whose appends have returned. */
    private final NavigableMap<JournalEntry, JournalEntry> acknowledged = new TreeMap<>(JournalEntry.ORDER);

    private final PoolJournal journal = new PoolJournal(
            store(), "pool", "bucket", reactor.clock(), random, (run, pieces) -> CompletableFuture.allOf());
    private final JournalCompaction compaction = new JournalCompaction(journal);

    /** The times of the last deletions, whose tombstones a checkpoint may drop. */
    private final Map<String, Instant> deleted = new HashMap<>();

    private long changes;

    private static <T> T fake(Class<T> type, BiFunction<String, Object[], Object> methods) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(),
                new Class<?>[] {type},
                (_, method, args) -> methods.apply(method.getName(), args)));
    }

    @SuppressWarnings({"unchecked", "FutureReturnValueIgnored"}) // The proxies return the futures as objects.
    private GatewayStore store() {
        BlobStore blobs = fake(
                BlobStore.class,
                (method, args) -> later(() -> switch (method) {
                    case "read" -> pool.read((String) args[0], (long) args[1], (int) args[2], (int) args[3]);
                    case "exists" -> pool.exists((String) args[0], (long) args[1]);
                    case "remove" -> remove((String) args[0], (long) args[1], (long) args[2]);
                    default -> throw new UnsupportedOperationException(method);
                }));
        StoreRepair driver = fake(StoreRepair.class, (method, args) -> switch (method) {
            case "reactor" -> reactor;
            case "createPiece" ->
                changeHead(Map::of, (Map<String, Bytes>) args[3], () -> write((String) args[1], 0, (Bytes) args[2]));
            case "replacePiece" ->
                changeHead(
                        ((AttributeChange) args[3])::expected,
                        ((AttributeChange) args[3]).values(),
                        () -> write((String) args[1], 0, (Bytes) args[2]));
            case "removeFirstPiece" ->
                changeHead(() -> (Map<String, Bytes>) args[2], Map.of(), () -> remove((String) args[1], 0, 1));
            default -> throw new UnsupportedOperationException(method);
        });
        return fake(GatewayStore.class, (method, args) -> switch (method) {
            case "blobs" -> blobs;
            case "repair" -> Optional.of(driver);
            case "writePiece" -> later(() -> write((String) args[1], (long) args[2], (Bytes) args[3]));
            default -> throw new UnsupportedOperationException(method);
        });
    }

    private CompletableFuture<?> changeHead(
            Supplier<Map<String, Bytes>> expected, Map<String, Bytes> next, Supplier<CompletableFuture<Void>> change) {
        return later(() -> {
            if (!headAttributes.equals(expected.get())) {
                return completedFuture(false);
            }
            headAttributes = next;
            return change.get().thenApply(_ -> true);
        });
    }

    private CompletableFuture<Void> write(String id, long number, Bytes data) {
        assertThat(data.size()).isLessThanOrEqualTo(BlobStore.PIECE_BYTES);
        pieces.add(id + "." + number);
        return pool.write(id, number, data);
    }

    private CompletableFuture<Void> remove(String id, long first, long end) {
        for (long number = first; number < end; number++) {
            pieces.remove(id + "." + number);
        }
        return pool.remove(id, first, end);
    }

    private CompletableFuture<Boolean> turn() {
        CompletableFuture<Boolean> turn = new CompletableFuture<>();
        calls.add(() -> turn.complete(true));
        return turn;
    }

    private CompletableFuture<?> later(Supplier<CompletableFuture<?>> call) {
        return turn().thenCompose(_ -> call.get());
    }

    /** Runs the calls in a random order. The oldest one often stays behind for long. */
    private <T> T await(CompletableFuture<T> work) {
        for (int steps = 0; !work.isDone(); steps++) {
            assertThat(steps).isLessThan(1_000_000);
            reactor.advance(Duration.ofMillis(10));
            if (!calls.isEmpty()) {
                int spared = calls.size() > 1 && random.nextInt(10) > 0 ? 1 : 0;
                calls.remove(random.nextInt(spared, calls.size())).run();
            }
        }
        return work.join();
    }

    private Bytes key() {
        return Bytes.of("key" + random.nextInt(KEYS));
    }

    private JournalEntry change(int size) {
        byte[] value = new byte[size];
        random.nextBytes(value);
        Instant time = reactor.clock().steadyNow().plusNanos(++changes);
        var entry = new JournalEntry(key(), "v" + random.nextInt(2), time, size == 0, Bytes.wrap(value));
        index.put(entry, entry);
        if (entry.isTransient()) {
            deleted.put(nameOf(entry), time);
        }
        return entry;
    }

    /** Changes some entries, and appends their present states until the journal has taken them all. */
    private CompletableFuture<?> changeAndAppend(IntStream sizes) {
        Set<JournalEntry> marked = new TreeSet<>(JournalEntry.ORDER);
        sizes.mapToObj(this::change).forEach(marked::add);
        return AsyncLoop.whileTrue(() -> journal.open(this::turn).thenCompose(basis -> {
            List<JournalEntry> states = marked.stream().map(index::get).toList();
            return journal.append(basis, states, reactor.clock().steadyNow()).thenCompose(done -> {
                states.stream()
                        .filter(state -> done.keys().contains(state.key()))
                        .forEach(state -> acknowledged.merge(
                                state, state, (a, b) -> a.time().isAfter(b.time()) ? a : b));
                marked.removeIf(entry -> done.keys().contains(entry.key()));
                return (done.needsUpkeep() ? compaction.merge(false) : turn()).thenApply(_ -> !marked.isEmpty());
            });
        }));
    }

    private EntryStream scanIndex() {
        Iterator<List<JournalEntry>> pages = List.copyOf(index.values()).stream()
                .filter(entry -> !entry.isTransient())
                .gather(Gatherers.windowFixed(50))
                .iterator();
        return () -> turn().thenApply(_ -> pages.hasNext() ? pages.next() : List.of());
    }

    private CompletableFuture<Boolean> compact() {
        return switch (random.nextInt(8)) {
            case 0 -> compaction.checkpoint(this::scanIndex, random.nextBoolean(), true);
            case 1 -> compaction.trim(Instant.EPOCH);
            default -> compaction.merge(random.nextBoolean());
        };
    }

    /** Reads a range, which must have no state that is older than one which was acknowledged before. */
    private CompletableFuture<?> check(RowRange range) {
        Function<Bytes, Boolean> isInRange = key -> key.compareTo(range.from()) >= 0 && !range.endsBefore(key);
        List<JournalEntry> before = acknowledged.values().stream()
                .filter(entry -> isInRange.apply(entry.key()))
                .toList();
        NavigableMap<JournalEntry, JournalEntry> found = new TreeMap<>(JournalEntry.ORDER);
        return JournalReader.open(List.of(journal), range)
                .thenCompose(reader -> reader.eachPage(page -> {
                    for (JournalEntry entry : page) {
                        assertThat(isInRange.apply(entry.key()) && found.ceilingKey(entry) == null)
                                .isTrue();
                        found.put(entry, entry);
                    }
                    return turn();
                }))
                .thenRun(() -> before.forEach(old -> {
                    JournalEntry read = found.get(old);
                    assertThat(read == null ? deleted.getOrDefault(nameOf(old), Instant.MIN) : read.time())
                            .as(nameOf(old))
                            .isAfterOrEqualTo(old.time());
                    assertThat(read == null || !read.time().equals(old.time()) || read.equals(old))
                            .isTrue();
                }));
    }

    private static String nameOf(JournalEntry entry) {
        return entry.key().utf8() + " " + entry.name();
    }

    private static CompletableFuture<Void> repeat(int times, Function<Integer, CompletableFuture<?>> step) {
        return AsyncLoop.each(IntStream.range(0, times).boxed().toList(), step);
    }

    static IntStream seeds() {
        return IntStream.range(0, Integer.getInteger("seeds", 6));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void theJournalHasTheNewestStateOfEachEntryAndLeavesNothing(int seed) {
        random.setSeed(seed);
        int largest = seed % 3 == 0 ? 6000 : 60;
        Function<Integer, CompletableFuture<?>> write = round -> changeAndAppend(
                seed % 6 == 1 && round == 20
                        ? IntStream.of(3_000_000)
                        : random.ints(random.nextInt(1, 12), -largest / 4, largest)
                                .map(size -> Math.max(0, size)));
        await(CompletableFuture.allOf(Stream.concat(
                        Stream.generate(() -> repeat(40, write)).limit(3),
                        Stream.of(
                                repeat(seed % 2 * 40, _ -> compact()),
                                repeat(20, _ -> compact()),
                                repeat(40, _ -> check(new RowRange(key(), random.nextBoolean() ? null : key())))))
                .toArray(CompletableFuture[]::new)));

        assertThat(acknowledged.equals(index)).isTrue();
        await(check(RowRange.ALL));
        await(compaction.checkpoint(this::scanIndex, false, false));
        reactor.advance(Duration.ofHours(1));
        await(changeAndAppend(IntStream.of(1)));
        await(compaction.trim(Instant.MAX));
        await(check(RowRange.ALL));
        await(journal.remove(await(journal.find()).orElseThrow()));
        assertThat(pieces).isEmpty();
    }
}
