package io.spirula.librados;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.message.op.OsdOpCode;
import io.spirula.common.pg.ListSnapsResponse;
import io.spirula.common.pg.ListWatchersResponse;
import io.spirula.librados.call.ArgumentChecks;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * A compound read: steps that read one object atomically.
 *
 * <pre>{@code
 * ReadOperation op = new ReadOperation();
 * Step<ObjectStat> stat = op.stat();
 * Step<Bytes> head = op.read(0, 4096);
 * OperationResult result = io.operate(name, op);
 * long size = result.get(stat).size();
 * }</pre>
 */
public final class ReadOperation extends ObjectOperation<ReadOperation> {
    /** Creates an operation without steps. Ceph: rados_create_read_op. */
    public ReadOperation() {}

    @Override
    ReadOperation self() {
        return this;
    }

    /**
     * A page of an omap, and whether there are more entries after it.
     *
     * @param entries the values in the order of their keys
     * @param more whether another page follows
     */
    public record OmapPage(Map<Bytes, Bytes> entries, boolean more) {}

    /**
     * A page of an omap's keys, and whether there are more after it.
     *
     * @param keys the keys in their order
     * @param more whether another page follows
     */
    public record OmapKeys(List<Bytes> keys, boolean more) {}

    /**
     * Reads the object's size and modification time. Ceph: rados_read_op_stat.
     *
     * @return the handle of the size and the modification time
     */
    public Step<ObjectStat> stat() {
        add(OsdOpCode.STAT);
        return step(out -> {
            Decoder in = new Decoder(out);
            return new ObjectStat(in.u64(), in.time());
        });
    }

    /**
     * Reads up to {@code length} bytes from {@code offset} on, and fewer if the object ends before. A length of 0 reads
     * up to the object's end. Ceph: rados_read_op_read.
     *
     * @param offset the first byte in the object
     * @param length the most bytes to read, or 0 for all
     * @return the handle of the bytes
     */
    public Step<Bytes> read(long offset, int length) {
        addRead(OsdOpCode.READ, offset, length);
        return step(Function.identity());
    }

    /**
     * Reads the parts of a range that are allocated, and skips its holes. A part may contain zeros, too. Ceph:
     * ObjectReadOperation::sparse_read.
     *
     * @param offset the first byte
     * @param length the most bytes to read; 0 reads nothing
     * @return the handle of the parts, by their offsets in the object
     */
    public Step<NavigableMap<Long, Bytes>> sparseRead(long offset, int length) {
        addRead(OsdOpCode.SPARSE_READ, offset, length);
        return step(out -> {
            Decoder in = new Decoder(out);
            Map<Long, Long> extents = in.map(Decoder::u64, Decoder::u64);
            Decoder data = new Decoder(in.bytes());
            NavigableMap<Long, Bytes> parts = new TreeMap<>();
            extents.forEach((at, bytes) -> parts.put(at, data.raw(Math.clamp(bytes, 0, Integer.MAX_VALUE))));
            parts.values().removeIf(Bytes::isEmpty);
            return parts;
        });
    }

    /**
     * Reads an extended attribute. Fails with ENODATA if it does not exist. Ceph: rados_read_op_getxattrs.
     *
     * @param name the attribute's name
     * @return the handle of the attribute's value
     */
    public Step<Bytes> xattr(String name) {
        add(xattr(OsdOpCode.GETXATTR, name, Bytes.EMPTY, 0, 0));
        return step(Function.identity());
    }

    /**
     * Reads all extended attributes. Ceph: rados_read_op_getxattrs.
     *
     * @return the handle of the values by name
     */
    public Step<Map<Bytes, Bytes>> xattrs() {
        add(OsdOpCode.GETXATTRS);
        return step(out -> sorted(new Decoder(out)));
    }

    /**
     * Reads a page of the object's omap. Ceph: rados_read_op_omap_get_vals2.
     *
     * @param after the key after which the page starts; empty for the first page
     * @param prefix the prefix of the wanted keys; empty for all
     * @param max the most entries in the page
     * @return the handle of the entries in the order of their keys
     */
    public Step<OmapPage> omap(Bytes after, Bytes prefix, int max) {
        return omap(after, prefix, max, in -> {
            Map<Bytes, Bytes> entries = in.map(Decoder::name, Decoder::bytes); // in the order of the OSD
            return new OmapPage(entries, in.hasRemaining() && in.bool());
        });
    }

    <T> Step<T> omap(Bytes after, Bytes prefix, int max, Function<Decoder, T> decode) {
        ArgumentChecks.notNegative(max, "max");
        add(OsdOpCode.OMAPGETVALS, new Encoder().bytes(after).u64(max).bytes(prefix));
        return step(out -> decode.apply(new Decoder(out)));
    }

    /**
     * Reads a page of the omap's keys. Ceph: rados_read_op_omap_get_keys2.
     *
     * @param after the key after which the page begins; empty for the first page
     * @param max the most entries in the page
     * @return the handle of the page of keys
     */
    public Step<OmapKeys> omapKeys(Bytes after, int max) {
        ArgumentChecks.notNegative(max, "max");
        add(OsdOpCode.OMAPGETKEYS, new Encoder().bytes(after).u64(max));
        return step(out -> {
            Decoder in = new Decoder(out);
            List<Bytes> keys = in.list(Decoder::name);
            return new OmapKeys(keys, in.hasRemaining() && in.bool());
        });
    }

    /**
     * Reads the values of the given keys. Missing keys are left out. Ceph: rados_read_op_omap_get_vals_by_keys.
     *
     * @param keys the omap keys
     * @return the handle of the values by key
     */
    public Step<Map<Bytes, Bytes>> omapValues(Collection<Bytes> keys) {
        add(OsdOpCode.OMAPGETVALSBYKEYS, new Encoder().list(new ArrayList<>(keys), (k, o) -> o.bytes(k)));
        return step(out -> sorted(new Decoder(out)));
    }

    /**
     * Reads the omap's header. Ceph: ObjectReadOperation::omap_get_header.
     *
     * @return the handle of the header, which may be empty
     */
    public Step<Bytes> omapHeader() {
        add(OsdOpCode.OMAPGETHEADER);
        return step(Function.identity());
    }

    /**
     * Lists the object's watchers. Ceph: ObjectReadOperation::list_watchers.
     *
     * @return the handle of the watchers
     */
    public Step<List<ListWatchersResponse.Watcher>> listWatchers() {
        add(OsdOpCode.LIST_WATCHERS);
        return step(out -> ListWatchersResponse.CODEC.fromBytes(out).watchers());
    }

    /** Lists the object's clones. Only valid for the snapshot {@link io.spirula.common.types.ObjectId#SNAPDIR}. */
    Step<ListSnapsResponse> listSnaps() {
        add(OsdOpCode.LIST_SNAPS);
        return step(ListSnapsResponse.CODEC::fromBytes);
    }

    private void addRead(OsdOpCode code, long offset, int length) {
        add(extent(code, offset, length, Bytes.EMPTY));
        outputBytes += length;
        readsToEnd |= length == 0;
    }

    private static Map<Bytes, Bytes> sorted(Decoder in) {
        return new TreeMap<>(in.map(Decoder::name, Decoder::bytes));
    }
}
