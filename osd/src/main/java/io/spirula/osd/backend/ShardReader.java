package io.spirula.osd.backend;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.PooledBuffer;
import io.spirula.common.encoding.ScatteredBytes;
import io.spirula.common.env.Clock;
import io.spirula.common.message.pg.OsdEcSubOpRead;
import io.spirula.common.message.pg.OsdEcSubOpRead.ExpectedShardState;
import io.spirula.common.message.pg.OsdEcSubOpRead.SubChunks;
import io.spirula.common.message.pg.OsdEcSubOpReadReply;
import io.spirula.common.pg.ObjectInfo;
import io.spirula.common.pg.PgMissing;
import io.spirula.common.pg.PgShard;
import io.spirula.common.types.EVersion;
import io.spirula.common.types.Errno;
import io.spirula.common.types.ObjectId;
import io.spirula.osd.layout.StripeLayout;
import io.spirula.osd.pgcore.PgListener;
import io.spirula.osd.pgcore.PgMembership;
import io.spirula.osd.pgcore.PgStorage;
import io.spirula.osd.pgcore.PgTasks;
import io.spirula.osd.queue.HedgedReadPolicy;
import io.spirula.osd.store.ObjectStore;
import io.spirula.osd.store.StoreException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Reads erasure-coded objects on the primary: from the shards that hold the requested data or, if one is unavailable,
 * from enough others to decode it. A shard that is damaged, stale or of the wrong size is skipped and reported. If an
 * OSD is slower than usual, other shards are read instead. Ceph: ECBackend::objects_read_and_reconstruct, which waits
 * for slow OSDs.
 */
public final class ShardReader {
    /** Receives the content of shards. */
    public interface ReadCallback {
        /** @param shards the requested range of each requested shard; shorter if the shard ends before the range */
        void read(Map<Integer, Bytes> shards);

        /** Called if too few shards are available. */
        void failed(StoreException why);

        /**
         * Returns whether the caller does nothing with the data but send it in one message. The data may then be
         * delivered in {@linkplain PooledBuffer pooled buffers}, which are reused afterwards.
         */
        default boolean isSent() {
            return false;
        }
    }

    /** An object's attributes as read from one shard, and the object info decoded from them. */
    public record ObjectMetadata(ObjectId object, PgShard member, SortedMap<Bytes, Bytes> attributes, ObjectInfo info) {
        private ObjectVersionToRead target() {
            return new ObjectVersionToRead(object, info.summary(), member);
        }
    }

    /** The object version to read, and the shard ({@code witness}) that reported it as the newest. */
    private record ObjectVersionToRead(ObjectId object, ObjectInfo.VersionAndSize info, PgShard witness) {}

    private enum ReadPurpose {
        CLIENT,
        /**
         * A recovery read. It tolerates a slow OSD for longer, to read no more shards than the erasure code requires.
         */
        RECOVERY,
        /** A read of the shards as they are stored, to compare them. It fails instead of decoding a missing shard. */
        COMPARISON
    }

    /** The time after which recovery reads other shards instead of a late one. */
    private static final Duration RECOVERY_HEDGE_DELAY = Duration.ofSeconds(1);

    /** The size of the blocks that a store's checksums cover. */
    private static final int BLOCK_BYTES = 4096;

    private static final int DECODE_STEP_BYTES = 64 << 10;

    private final PgMembership pg;
    private final PgStorage storage;
    private final PgTasks tasks;
    private final PgListener listener;
    final LocalShardReader own;
    private final StripeLayout layout;
    private final PartialWriteLogQueue skippedEntries;
    private final Clock clock;
    private final HedgedReadPolicy hedging;
    private final TreeMap<Long, SubRead> requests = new TreeMap<>();

    private long lastTid;
    private int interval;

    ShardReader(
            PgMembership pg,
            PgStorage storage,
            PgTasks tasks,
            PgListener listener,
            HedgedReadPolicy hedging,
            StripeLayout layout,
            PartialWriteLogQueue skippedEntries) {
        this.skippedEntries = skippedEntries;
        this.pg = pg;
        this.storage = storage;
        this.tasks = tasks;
        this.listener = listener;
        this.hedging = hedging;
        this.layout = layout;
        clock = tasks.clock();
        own = new LocalShardReader(
                storage.store(), storage.collection(), layout, pg.id().shard());
    }

    /** Drops all reads, because the interval has ended. */
    void stop() {
        requests.values().forEach(request -> hedging.trust(request.member.osd()));
        requests.clear();
        interval++;
    }

    /**
     * Returns the range of versions and the size that a shard must have. Its version may lag by the partial writes that
     * have skipped it.
     */
    private ExpectedShardState expected(ObjectVersionToRead target, int shard) {
        EVersion newest = target.info.version();
        EVersion oldest = skippedEntries.versionAt(shard, target.object, newest);
        return new ExpectedShardState(oldest, newest, layout.shardSize(shard, target.info.size()));
    }

    public StripeLayout layout() {
        return layout;
    }

    /** Reads a range of an object, which must be within its size. */
    void readObject(
            ObjectId object, ObjectInfo.VersionAndSize info, long offset, int length, ObjectStore.ReadCallback done) {
        Set<Integer> wanted = new TreeSet<>();
        long from = Long.MAX_VALUE;
        long to = 0;
        for (int shard : layout.dataShards()) {
            long start = layout.shardSize(shard, offset);
            long end = layout.shardSize(shard, offset + length);
            if (start < end) {
                wanted.add(shard);
                from = Math.min(from, start);
                to = Math.max(to, end);
            }
        }
        long start = from;
        ObjectVersionToRead target = new ObjectVersionToRead(object, info, pg.self());
        new EcObjectRead(target, start, (int) (to - start), wanted, ReadPurpose.CLIENT, new ReadCallback() {
                    @Override
                    public boolean isSent() {
                        return done.isForClient();
                    }

                    @Override
                    public void read(Map<Integer, Bytes> shards) {
                        done.done(layout.join(shards, start, offset, length));
                    }

                    @Override
                    public void failed(StoreException why) {
                        done.failed(why);
                    }
                })
                .start();
    }

    /**
     * Reads the same range of several shards for recovery, and decodes those that are unavailable.
     *
     * @param offset the position in the shards
     */
    public void restore(ObjectMetadata object, long offset, int length, Set<Integer> wanted, ReadCallback done) {
        new EcObjectRead(object.target(), offset, length, wanted, ReadPurpose.RECOVERY, done).start();
    }

    /** Reads the same range of all shards as they are stored, without decoding. Fails if any shard cannot be read. */
    public void readStored(ObjectMetadata object, long offset, int length, ReadCallback done) {
        new EcObjectRead(object.target(), offset, length, layout.allShards(), ReadPurpose.COMPARISON, done).start();
    }

    /**
     * Reads an object's attributes from this OSD or from another shard. Sends the log entries of skipped partial writes
     * first, so that none of them arrives after a recovery push with these attributes.
     */
    public void readAttributes(ObjectId object, Consumer<ObjectMetadata> done, Consumer<StoreException> failed) {
        skippedEntries.send();
        readAttributes(object, new ArrayDeque<>(pg.members().having(object).reversed()), done, failed);
    }

    /**
     * Reads an object's attributes from the first shard that has a current copy of them.
     *
     * @param members the shards to ask, this OSD first
     */
    private void readAttributes(
            ObjectId object, Deque<PgShard> members, Consumer<ObjectMetadata> done, Consumer<StoreException> failed) {
        PgShard member = members.poll();
        if (member == null) {
            pg.members().unfound().forgetPartlyIntact(object);
            failed.accept(new StoreException(StoreException.Kind.DAMAGED, "no member has the attributes of " + object));
            return;
        }
        int startedIn = interval;
        boolean[] over = {false};
        Consumer<SortedMap<Bytes, Bytes>> next = found -> {
            if (startedIn != interval || over[0]) {
                return;
            }
            over[0] = true;
            ObjectInfo info = ObjectInfo.read(found.get(ObjectInfo.ATTRIBUTE));
            if (info != null && isCurrent(member, object, info.version())) {
                done.accept(new ObjectMetadata(object, member, found, info));
            } else {
                listener.reportDamagedCopy(member, object);
                readAttributes(object, members, done, failed);
            }
        };
        if (member.equals(pg.self())) {
            own.readAttributes(object, found -> next.accept(found.attributes()));
            return;
        }
        Runnable askAnother = () -> {
            if (!over[0]) {
                over[0] = true;
                readAttributes(object, members, done, failed);
            }
        };
        SubRead request = new SubRead(member, reply -> next.accept(reply.attributes()), askAnother);
        send(request, object, new ObjectStore.Extent(0, 0), List.of(), ExpectedShardState.NOTHING);
        if (!members.isEmpty()) {
            tasks.later(hedging.usual(), askAnother);
        }
    }

    /** Returns whether neither the PG log nor a missing set names a newer version of an object. */
    private boolean isCurrent(PgShard member, ObjectId object, EVersion version) {
        PgMissing.Item missing = pg.members().missingAnywhere(object);
        if (pg.members().unfound().isIncompleteAt(member, object)) {
            return missing != null && version.equals(missing.need()); // a newer version is a divergent write
        }
        return version.compareTo(pg.log().versionOf(object)) >= 0
                && (missing == null || version.compareTo(missing.need()) >= 0);
    }

    /**
     * Finds the first object from {@code from} on for which another member's shard lists a clone for a snapshot.
     * {@code done} does not run if the interval ends first.
     */
    public void findCloneOnOthers(long snapshot, ObjectId from, Consumer<Optional<ObjectId>> done) {
        List<PgShard> others = pg.members().others();
        if (others.isEmpty()) {
            done.accept(Optional.empty());
            return;
        }
        TreeSet<ObjectId> found = new TreeSet<>();
        int[] left = {others.size()};
        Runnable ended = () -> {
            if (--left[0] == 0) {
                done.accept(found.stream().findFirst());
            }
        };
        Consumer<OsdEcSubOpReadReply> answered = reply -> {
            if (reply.result() == 0) {
                found.add(reply.object());
            }
            ended.run();
        };
        for (PgShard member : others) {
            SubRead request = new SubRead(member, answered, ended);
            send(request, from, new ObjectStore.Extent(0, 0), List.of(), ExpectedShardState.NOTHING, snapshot);
        }
    }

    /**
     * A sub-read in flight to one shard. {@code gone} runs instead of {@code answered} if the shard's OSD goes down.
     */
    record SubRead(PgShard member, Consumer<OsdEcSubOpReadReply> answered, Runnable gone) {}

    /** Requests a range of a shard, or the attributes if the range is empty. */
    void send(
            SubRead request,
            ObjectId object,
            ObjectStore.Extent range,
            List<SubChunks> parts,
            ExpectedShardState expected) {
        send(request, object, range, parts, expected, 0);
    }

    private void send(
            SubRead request,
            ObjectId object,
            ObjectStore.Extent range,
            List<SubChunks> parts,
            ExpectedShardState expected,
            long snapshot) {
        requests.put(++lastTid, request);
        pg.send(
                request.member,
                new OsdEcSubOpRead(
                        pg.id().at(request.member.shard()),
                        pg.epoch(),
                        pg.interval(),
                        pg.self(),
                        lastTid,
                        object,
                        range.offset(),
                        range.length(),
                        parts,
                        expected,
                        range.length() == 0,
                        snapshot));
    }

    /** Handles a new OSD map: retries on other shards the sub-reads that were sent to OSDs that are now down. */
    public void mapAdvanced(IntPredicate isUp) {
        List<SubRead> gone = requests.values().stream()
                .filter(request -> !isUp.test(request.member.osd()))
                .toList();
        requests.values().removeAll(gone);
        gone.forEach(request -> hedging.trust(request.member.osd()));
        gone.forEach(request -> request.gone.run());
    }

    private final class EcObjectRead {
        private final ObjectVersionToRead target;
        private final long offset;
        private final int length;
        private final Set<Integer> wanted;
        private final ReadPurpose purpose;
        private final ReadCallback done;
        private final int startedIn = interval;
        private final List<PgShard> bad = new ArrayList<>(0);
        private boolean hasMetBadBlock;

        EcObjectRead(
                ObjectVersionToRead target,
                long offset,
                int length,
                Set<Integer> wanted,
                ReadPurpose purpose,
                ReadCallback done) {
            this.target = target;
            this.offset = offset;
            this.length = length;
            this.wanted = wanted;
            this.purpose = purpose;
            this.done = done;
        }

        void start() {
            SortedMap<Integer, PgShard> available = new TreeMap<>();
            for (PgShard member : pg.members().having(target.object)) {
                if (!bad.contains(member)) {
                    available.merge(member.shard(), member, (a, b) -> a.equals(pg.self()) ? a : b);
                }
            }
            if (hedging.isAnySlow() && purpose == ReadPurpose.CLIENT) {
                SortedMap<Integer, PgShard> quick = new TreeMap<>(available);
                quick.values().removeIf(member -> hedging.isSlow(member.osd()));
                if (attempt(available, quick.keySet())) {
                    return;
                }
            }
            if (!attempt(available, available.keySet()) && !attemptWithBadBlocks(available) && !readInHalves()) {
                fail("only the shards " + available.keySet() + " of " + target.object + " can be read");
            }
        }

        /** Starts a client's read that also uses the shards which recovery has given up. Returns false if it cannot. */
        private boolean attemptWithBadBlocks(SortedMap<Integer, PgShard> intact) {
            SortedMap<Integer, PgShard> all = new TreeMap<>(intact);
            pg.members().unfound().withBadBlocks(target.object).stream()
                    .filter(member -> !bad.contains(member))
                    .forEach(member -> all.putIfAbsent(member.shard(), member));
            return purpose == ReadPurpose.CLIENT && attempt(all, all.keySet());
        }

        /**
         * Reads one half of the range after the other, because the shards' damaged blocks may be in different stripes.
         * Returns false, and starts nothing, if that cannot help.
         */
        private boolean readInHalves() {
            long step = layout.pieces(BLOCK_BYTES);
            long middle = (offset / step + Math.ceilDiv(offset + length, step)) / 2 * step;
            if (!hasMetBadBlock || purpose == ReadPurpose.COMPARISON || middle <= offset) {
                return false;
            }
            readPart(
                    offset,
                    middle,
                    first -> readPart(middle, offset + length, second -> {
                        Map<Integer, Bytes> whole = new TreeMap<>(first);
                        second.forEach(
                                (shard, rest) -> whole.merge(shard, rest, (a, b) -> Bytes.concat(List.of(a, b))));
                        done.read(whole);
                    }));
            return true;
        }

        private void readPart(long from, long to, Consumer<Map<Integer, Bytes>> then) {
            ReadCallback callback = new ReadCallback() {
                @Override
                public void read(Map<Integer, Bytes> shards) {
                    then.accept(shards);
                }

                @Override
                public void failed(StoreException why) {
                    done.failed(why);
                }
            };
            new EcObjectRead(target, from, (int) (to - from), wanted, purpose, callback).start();
        }

        /**
         * Starts reading enough of the shards in {@code from} to obtain the wanted shards. Returns false, and starts
         * nothing, if {@code from} has too few shards.
         */
        boolean attempt(SortedMap<Integer, PgShard> available, Set<Integer> from) {
            Set<Integer> sources = sources(from);
            if (sources != null) {
                List<SubChunks> parts = from.containsAll(wanted) ? List.of() : layout.subChunksToDecode(wanted, from);
                new ReadAttempt(this, available, sources, parts).start();
            }
            return sources != null;
        }

        /**
         * Returns the subset of the shards in {@code from} that must be read to obtain the wanted shards, or null if
         * {@code from} has too few shards.
         */
        @Nullable
        Set<Integer> sources(Set<Integer> from) {
            if (from.containsAll(wanted)) {
                return wanted;
            }
            return purpose == ReadPurpose.COMPARISON ? null : layout.sources(wanted, from);
        }

        /**
         * Handles an error reply to a sub-read: reports the damaged shard, and retries with other shards if possible.
         */
        void refused(PgShard member, int result) {
            if (result == LocalShardReader.NEWER
                    && !pg.members().unfound().isIncompleteAt(member, target.object)
                    && !pg.log().versionOf(target.object).equals(target.info.version())) {
                // The log does not confirm the version that was asked for, so the member that has named it is stale.
                listener.reportDamagedCopy(target.witness, target.object);
                fail(member + " has a newer version of " + target.object + " than " + target.witness);
            } else {
                bad.add(member);
                boolean wasMissing = pg.members().missingAt(member).contains(target.object);
                listener.reportDamagedCopy(member, target.object);
                hasMetBadBlock |= result == LocalShardReader.BAD_BLOCK;
                if (result == LocalShardReader.BAD_BLOCK && !wasMissing) {
                    pg.members().unfound().markPartlyIntact(member, target.object);
                }
                start();
            }
        }

        private void fail(String why) {
            if (purpose != ReadPurpose.COMPARISON) {
                pg.members().unfound().forgetPartlyIntact(target.object);
            }
            done.failed(new StoreException(StoreException.Kind.DAMAGED, why));
        }
    }

    /**
     * One attempt to read a set of shards, which fails if one of them is bad. If a shard is slow, others are read as
     * well (a hedged read), and the first sufficient set is used. The range is aligned to the code's piece size, as
     * decoding requires.
     */
    private final class ReadAttempt implements HedgedReadPolicy.PendingShardRead {
        private final EcObjectRead read;
        private final SortedMap<Integer, PgShard> available;
        private final Set<Integer> planned;
        /** The sub-chunks of each stripe unit to read; empty for whole units. */
        private final List<SubChunks> parts;

        private final long from;
        private final int count;
        private final long startedNanos = clock.nanoTime();
        private final Map<Integer, Bytes> arrived = new HashMap<>();
        private Set<Integer> requested;
        private boolean over;

        ReadAttempt(
                EcObjectRead read, SortedMap<Integer, PgShard> available, Set<Integer> planned, List<SubChunks> parts) {
            this.read = read;
            this.available = available;
            this.planned = planned;
            this.parts = parts;
            requested = planned;
            from = read.offset / layout.piece() * layout.piece();
            count = (int) (layout.pieces(read.offset + read.length) - from);
        }

        void start() {
            planned.forEach(this::request);
            if (!over && read.purpose == ReadPurpose.CLIENT) {
                hedging.watch(this);
            } else if (!over && read.purpose == ReadPurpose.RECOVERY) {
                tasks.later(RECOVERY_HEDGE_DELAY, this::isLate);
            }
        }

        @Override
        public long startedNanos() {
            return startedNanos;
        }

        @Override
        public boolean isOver() {
            return over || read.startedIn != interval;
        }

        /**
         * Hedges a slow read: requests other shards in place of the outstanding ones, and checks again when twice the
         * time has elapsed.
         */
        @Override
        public void isLate() {
            if (isOver()) {
                return;
            }
            long waited = clock.nanoTime() - startedNanos;
            long early = HedgedReadPolicy.transferNanos(count) - waited;
            tasks.later(Duration.ofNanos(early > 0 ? early : waited), this::isLate);
            if (early > 0) {
                return;
            }
            SortedMap<Integer, PgShard> late = new TreeMap<>(available);
            late.keySet().removeIf(shard -> !requested.contains(shard) || arrived.containsKey(shard));
            Set<Integer> others = new TreeSet<>(available.keySet());
            others.removeIf(shard -> late.containsKey(shard) || !arrived.containsKey(shard) && isSlow(shard));
            Set<Integer> sources = read.sources(others);
            if (sources == null) {
                return;
            }
            List<Integer> more = sources.stream()
                    .filter(shard -> !parts.isEmpty() || !requested.contains(shard))
                    .toList();
            // Reads that begin now avoid a slow OSD at no cost, and so may those that began before it was noticed.
            boolean isKnown = late.keySet().stream().allMatch(this::isSlow);
            if (!isKnown && !hedging.spend(more.size(), waited)) {
                return;
            }
            late.values().stream()
                    .filter(member -> !member.equals(pg.self()))
                    .forEach(member -> hedging.avoid(member.osd()));
            if (parts.isEmpty()) {
                requested = new TreeSet<>(requested);
                requested.addAll(more);
                more.forEach(this::request);
            } else {
                end(); // the parts that have arrived restore nothing without the others
                read.attempt(available, others);
            }
        }

        private boolean isSlow(int shard) {
            PgShard member = available.get(shard);
            return member != null && hedging.isSlow(member.osd());
        }

        private int there(int shard) {
            return Math.clamp(layout.shardSize(shard, read.target.info.size()) - from, 0, count);
        }

        private void request(int shard) {
            PgShard member = available.get(shard);
            if (over || member == null) {
                return;
            }
            ObjectId object = read.target.object;
            ObjectStore.Extent range = new ObjectStore.Extent(from, there(shard));
            ExpectedShardState expected = expected(read.target, shard);
            if (range.length() == 0) {
                arrived(member, 0, Bytes.EMPTY);
            } else if (member.equals(pg.self())) {
                LocalShardReader.ReadCallback done = (result, data) -> arrived(member, result, data);
                own.read(object, expected, range, parts, read.done.isSent(), done);
            } else {
                long sent = clock.nanoTime();
                Consumer<OsdEcSubOpReadReply> answered = reply -> {
                    if (read.purpose == ReadPurpose.CLIENT) {
                        hedging.took(clock.nanoTime() - sent);
                    }
                    arrived(member, reply.result(), reply.data());
                };
                send(new SubRead(member, answered, () -> isGone(member)), object, range, parts, expected);
            }
        }

        private void arrived(PgShard member, int result, Bytes data) {
            if (isOver()) {
                PooledBuffer.discard(data);
                return;
            }
            if (result < 0 || data.size() != layout.selectedSize(there(member.shard()), parts)) {
                end();
                read.refused(member, result);
                return;
            }
            arrived.put(member.shard(), read.done.isSent() ? data : PooledBuffer.keep(data));
            if (requested.size() > planned.size()) {
                Set<Integer> sources = read.sources(arrived.keySet());
                if (sources != null) {
                    deliver(sources);
                    return;
                }
            }
            if (arrived.size() >= planned.size() && arrived.keySet().containsAll(planned)) {
                deliver(planned);
            }
        }

        private void isGone(PgShard member) {
            if (!over) {
                end();
                read.bad.add(member);
                read.start();
            }
        }

        /** Ends this read attempt and releases its data, because a timer may keep the attempt reachable for a while. */
        private void end() {
            over = true;
            arrived.values().forEach(PooledBuffer::discard);
            arrived.clear();
        }

        private void deliver(Set<Integer> sources) {
            if (!parts.isEmpty()) {
                int lost = read.wanted.iterator().next();
                arrived.put(lost, layout.decodeParts(arrived, parts, lost, count));
            } else if (!sources.containsAll(read.wanted)) {
                decode(sources);
            }
            Map<Integer, Bytes> result = new TreeMap<>();
            for (int shard : read.wanted) {
                int there = Math.clamp(layout.shardSize(shard, read.target.info.size()) - read.offset, 0, read.length);
                result.put(
                        shard,
                        there == 0
                                ? Bytes.EMPTY
                                : Objects.requireNonNull(arrived.remove(shard))
                                        .slice((int) (read.offset - from), there));
            }
            end();
            read.done.read(result);
        }

        /** Restores the wanted shards that are not among the sources, in steps that stay in the processor's cache. */
        private void decode(Set<Integer> sources) {
            int step = (int) Math.min(count, layout.stride(DECODE_STEP_BYTES));
            byte[][] chunks = new byte[layout.shards()][];
            Map<Integer, Bytes> restored = new TreeMap<>();
            sources.forEach(shard -> chunks[shard] = new byte[step]);
            for (int shard : read.wanted) {
                if (chunks[shard] == null) {
                    chunks[shard] = new byte[step];
                    restored.put(shard, read.done.isSent() ? ShardBufferAllocator.allocate(count) : Bytes.zeros(count));
                }
            }
            for (int at = 0; at < count; at += step) {
                int length = Math.min(step, count - at);
                for (int shard : sources) {
                    Bytes data = arrived.getOrDefault(shard, Bytes.EMPTY);
                    int there = Math.clamp(data.size() - at, 0, length);
                    ScatteredBytes.gather(data.slice(Math.min(at, data.size()), there), ByteBuffer.wrap(chunks[shard]));
                    Arrays.fill(chunks[shard], there, length, (byte) 0);
                }
                layout.decode(chunks, read.wanted, sources, length);
                for (Map.Entry<Integer, Bytes> shard : restored.entrySet()) {
                    PooledBuffer.view(shard.getValue()).put(at, chunks[shard.getKey()], 0, length);
                    PooledBuffer.filled(shard.getValue(), at + length);
                }
            }
            restored.keySet().forEach(shard -> PooledBuffer.discard(arrived.getOrDefault(shard, Bytes.EMPTY)));
            arrived.putAll(restored);
        }
    }

    /** Handles another OSD's reply to a sub-read. */
    public void answered(OsdEcSubOpReadReply reply) {
        SubRead request = requests.remove(reply.tid());
        if (request != null) {
            hedging.trust(request.member.osd());
            if (request.member.equals(reply.from())) {
                request.answered.accept(reply);
            }
        } else {
            PooledBuffer.discard(reply.data());
        }
    }

    /** Replies to a primary's read of this OSD's shard. */
    public void serve(OsdEcSubOpRead request) {
        int startedIn = interval;
        if (request.snapshot() != 0) {
            storage.lookUp(
                    () -> storage.store().withSnapshot(storage.collection(), request.snapshot(), request.object(), 1),
                    heads -> {
                        ObjectId head = heads.isEmpty() ? request.object() : heads.getFirst();
                        int result = heads.isEmpty() ? -Errno.ENOENT : 0;
                        reply(request, startedIn, head, result, Bytes.EMPTY, Collections.emptySortedMap());
                    });
        } else if (request.attributes()) {
            own.readAttributes(
                    request.object(),
                    found -> reply(
                            request, startedIn, request.object(), found.result(), Bytes.EMPTY, found.attributes()));
        } else {
            ObjectStore.Extent range = new ObjectStore.Extent(request.offset(), request.length());
            LocalShardReader.ReadCallback done = (result, data) ->
                    reply(request, startedIn, request.object(), result, data, Collections.emptySortedMap());
            own.read(request.object(), request.expected(), range, request.subChunks(), true, done);
        }
    }

    private void reply(
            OsdEcSubOpRead request,
            int startedIn,
            ObjectId object,
            int result,
            Bytes data,
            SortedMap<Bytes, Bytes> attributes) {
        if (startedIn != interval) {
            return;
        }
        OsdEcSubOpReadReply reply = new OsdEcSubOpReadReply(
                pg.id().at(request.from().shard()),
                pg.epoch(),
                request.minEpoch(),
                pg.self(),
                request.tid(),
                object,
                request.offset(),
                result,
                data,
                attributes);
        pg.send(request.from(), reply);
    }
}
