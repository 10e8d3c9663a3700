package io.spirula.osd.store.rocks;

import io.spirula.common.encoding.MalformedInput;
import io.spirula.common.types.ObjectId;
import io.spirula.osd.store.StoreException;
import io.spirula.osd.store.disk.BlockFile;
import io.spirula.osd.store.disk.DirectFile;
import io.spirula.osd.store.rocks.RocksCatalog.Ref;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * Checks a store that no process uses, like BlueStore's fsck. It verifies the checksums of all records and blocks, that
 * all blocks exist that the objects' records list, that only clones share slots of the block file, and that all blocks
 * and omap pairs belong to an object. It reports one line for each problem.
 */
public final class StoreCheck {
    private static final byte[] FIRST = {};
    private static final byte[] LAST = {-1, -1, -1, -1, -1, -1, -1, -1, -1, -1};

    /** The number of objects, blocks and bytes that were checked, and of problems that were found. */
    public record Result(long objects, long blocks, long bytes, long problems) {}

    private final RocksDatabase db;
    private final BlockIo io;
    private final Consumer<String> report;
    private final RocksCatalog catalog;
    /** The numbers of the objects. */
    private final Set<Long> objects = new HashSet<>();

    private final Map<Integer, Place> places = new HashMap<>();
    /** The keys of the blocks in the database that an object uses. */
    private final Set<Pending.BlockKey> used = new HashSet<>();
    /** The faults of blocks that are missing or damaged. */
    private final Map<Pending.BlockKey, String> bad = new HashMap<>();
    /** The numbers of the sets of shared blocks. A set may have blocks that no object uses any more. */
    private final Set<Long> shared = new HashSet<>();

    /** The numbers that begin the keys of omaps. */
    private final Set<Long> omaps = new HashSet<>();

    private long blocks;
    private long bytes;
    private long problems;

    private StoreCheck(RocksDatabase db, BlockIo io, Consumer<String> report) {
        this.db = db;
        this.io = io;
        catalog = new RocksCatalog(db, new Pending(), 1);
        this.report = report;
    }

    /**
     * Checks the store in {@code directory}. {@code report} gets a line for each problem. Throws StoreException if the
     * store cannot be opened.
     */
    public static Result run(Path directory, Consumer<String> report) {
        return run(directory, report, DirectFile::open);
    }

    static Result run(Path directory, Consumer<String> report, BlockFile.Opener opener) {
        try (RocksDatabase db = RocksDatabase.open(directory, RocksOptions.DEFAULT, opener)) {
            BlockIo io = new BlockIo(RocksStore.blockFile(directory, opener));
            try {
                StoreCheck check = new StoreCheck(db, io, report);
                check.run();
                return new Result(check.objects.size(), check.blocks, check.bytes, check.problems);
            } finally {
                io.close();
            }
        }
    }

    private void run() {
        db.forEach(RocksDatabase.OBJECTS, FIRST, LAST, this::object);
        db.forEach(RocksDatabase.DATA, FIRST, LAST, this::block);
        db.forEach(RocksDatabase.OMAP, FIRST, LAST, this::omap);
        db.forEach(RocksDatabase.PGLOG, FIRST, LAST, this::omap);
        objects.stream()
                .filter(number -> number >= catalog.firstUnreserved())
                .forEach(number -> problem("object number " + number + " was never allocated"));
    }

    private void problem(String line) {
        problems++;
        report.accept(line);
    }

    private void object(byte[] key, byte[] record) {
        ObjectId id;
        Onode onode;
        try {
            id = ObjectKeys.object(key);
            onode = RocksCatalog.decode(RocksDatabase.checked(record, id), id);
        } catch (MalformedInput | StoreException e) {
            problem("an object's record cannot be read: " + e.getMessage());
            return;
        }
        Ref ref = Ref.of(key);
        if (!catalog.removed().contain(ref, onode.number) && !catalog.ranges().contains(ref.shard(), ref.object())) {
            problem("object " + id + " is in no collection");
        }
        if (!objects.add(onode.number)) {
            problem("object " + id + " has the same number as another: " + onode.number);
        }
        if (onode.isOmapDamaged) {
            problem("object " + id + ": its omap has lost pairs to damage");
        }
        onode.places().forEach(place -> place(id, place));
        shared.addAll(onode.shared().keySet());
        LongStream.of(onode.omapNumbers()).forEach(omaps::add);
        onode.eachStored((chunk, part) -> stored(id, onode, chunk, part));
    }

    private void place(ObjectId id, Place place) {
        Place other = places.putIfAbsent(place.slot(), place);
        if (other != null) {
            if (!other.sameBytes(place)) {
                problem("object " + id + ": slot " + place.slot()
                        + " of the block file also belongs to another object");
            }
            return;
        }
        blocks++;
        bytes += place.length();
        ReadPlan plan = new ReadPlan(place.length());
        plan.add(new ReadPlan.InFile(place, 0, place.length(), 0));
        try {
            plan.execute(io, this::find);
        } catch (StoreException e) {
            problem("object " + id + ": " + e.getMessage());
        }
    }

    private void stored(ObjectId id, Onode onode, int chunk, int part) {
        Pending.BlockKey key = StoredBlocks.keyOf(onode, chunk, part);
        if (used.add(key)) {
            blocks++;
            try {
                bytes += StoredBlocks.stored(this::find, key).size();
            } catch (StoreException e) {
                bad.put(key, String.valueOf(e.getMessage()));
            }
        }
        if (bad.containsKey(key)) {
            problem("object " + id + ": " + bad.get(key));
        }
    }

    private byte @Nullable [] find(byte[] key) {
        return db.find(RocksDatabase.DATA, key);
    }

    private void block(byte[] key, byte[] value) {
        ByteBuffer in = ByteBuffer.wrap(key);
        Pending.BlockKey block = key.length == 13 ? new Pending.BlockKey(in.getLong(), in.getInt(), in.get()) : null;
        boolean known = block != null && (used.contains(block) || shared.contains(block.number()));
        if (!known) {
            problem("a block of " + value.length + " bytes in the database belongs to no object");
        }
    }

    private void omap(byte[] key, byte[] value) {
        if (key.length < 8 || !omaps.contains(ByteBuffer.wrap(key).getLong())) {
            problem("an omap value of " + value.length + " bytes belongs to no object");
        }
    }
}
