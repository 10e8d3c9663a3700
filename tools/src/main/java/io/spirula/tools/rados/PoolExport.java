package io.spirula.tools.rados;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.pg.ObjectInfo;
import io.spirula.common.store.AtomicFile;
import io.spirula.common.types.Errno;
import io.spirula.common.types.ObjectId;
import io.spirula.librados.ClusterAccess;
import io.spirula.librados.IoCtx;
import io.spirula.librados.ListedObject;
import io.spirula.librados.ObjectStat;
import io.spirula.librados.OperationResult;
import io.spirula.librados.ReadOperation;
import io.spirula.librados.Step;
import io.spirula.librados.internal.RadosCalls;
import io.spirula.tools.CommandFailed;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * The command {@code rados export}, which writes all objects of a pool to a file that upstream Ceph's tool reads, too.
 */
final class PoolExport {
    private static final int BLOCK = 4 << 20;
    /** The number of omap entries in a section. */
    private static final int OMAP_PAGE = 512;

    private PoolExport() {}

    static void run(RadosInvocation s) {
        String file = s.words().isEmpty() ? "-" : s.words().get(0);
        try {
            if (file.equals("-")) {
                export(s.io(), s.out());
                if (s.out().checkError()) {
                    throw new CommandFailed("error from export: cannot write to standard output");
                }
                return;
            }
            AtomicFile.write(Path.of(file), out -> export(s.io(), out));
        } catch (NoSuchFileException e) {
            throw new CommandFailed("Error opening '" + file + "': " + CephStyleFormatting.error(Errno.ENOENT));
        } catch (IOException e) {
            throw new CommandFailed("error from export: " + e.getMessage());
        }
    }

    private static void export(IoCtx pool, OutputStream out) throws IOException {
        PoolDumpFile.Writer dump = new PoolDumpFile.Writer(out);
        dump.begin();
        dump.mark(PoolDumpFile.POOL_BEGIN);
        for (Iterator<ListedObject> all = pool.withAllNamespaces().objects().iterator(); all.hasNext(); ) {
            export(pool, all.next(), dump);
        }
        dump.mark(PoolDumpFile.POOL_END);
    }

    /**
     * Writes one object of the pool to the export file. Skips an object whose head does not exist; a pool listing
     * includes deleted objects that still have snapshots.
     */
    private static void export(IoCtx pool, ListedObject object, PoolDumpFile.Writer dump) throws IOException {
        IoCtx io = pool.withNamespace(object.namespace()).withLocatorKey(object.locatorKey());
        ReadOperation start = new ReadOperation();
        Step<ObjectStat> stat = start.stat();
        Step<Bytes> firstBlock = start.read(0, BLOCK);
        Step<Map<Bytes, Bytes>> xattrs = start.xattrs();
        Step<Bytes> omapHeader = start.omapHeader();
        Step<ReadOperation.OmapPage> firstPage = start.omap(Bytes.EMPTY, Bytes.EMPTY, OMAP_PAGE);
        OperationResult found = RadosInvocation.fetch(
                "error reading " + object.name(), () -> RadosCalls.orNull(() -> io.operate(object.name(), start)));
        if (found == null) {
            ClusterAccess.requirePool(io);
            return;
        }
        ObjectId id = new ObjectId(
                Long.MIN_VALUE, object.namespace(), object.locatorKey(), object.name(), ObjectId.HEAD, 0, false);
        dump.section(
                PoolDumpFile.OBJECT_BEGIN,
                3,
                body -> body.put(ObjectId.CODEC, id)
                        .u64(-1) // the generation and the shard, which only erasure-coded objects have
                        .u8(-1)
                        .put(ObjectInfo.CODEC, ObjectInfo.of(ObjectId.MIN)));
        long offset = 0;
        Bytes block = found.get(firstBlock);
        while (!block.isEmpty()) {
            long at = offset;
            Bytes data = block;
            dump.section(
                    PoolDumpFile.DATA, 1, body -> body.u64(at).u64(data.size()).bytes(data));
            offset += data.size();
            block = offset >= found.get(stat).size()
                    ? Bytes.EMPTY
                    : readOn(io, object, found, read -> read.read(at + data.size(), BLOCK));
        }
        Consumer<Encoder> attributes = body -> body.map(
                found.get(xattrs), (k, o) -> o.bytes(Bytes.concat(List.of(Bytes.of("_"), k))), (v, o) -> o.bytes(v));
        dump.section(PoolDumpFile.XATTRS, 1, attributes);
        dump.section(PoolDumpFile.OMAP_HEADER, 1, body -> body.bytes(found.get(omapHeader)));
        ReadOperation.OmapPage page = found.get(firstPage);
        while (!page.entries().isEmpty()) {
            Map<Bytes, Bytes> entries = page.entries();
            dump.section(PoolDumpFile.OMAP, 1, body -> body.map(entries, (k, o) -> o.bytes(k), (v, o) -> o.bytes(v)));
            if (!page.more()) {
                break;
            }
            Bytes last = Collections.max(entries.keySet());
            page = readOn(io, object, found, read -> read.omap(last, Bytes.EMPTY, OMAP_PAGE));
        }
        dump.mark(PoolDumpFile.OBJECT_END);
    }

    /** Reads more of an object. Fails if it has changed, because the export would join parts of two versions. */
    private static <T> T readOn(
            IoCtx io, ListedObject object, OperationResult first, Function<ReadOperation, Step<T>> part) {
        ReadOperation read = new ReadOperation();
        Step<T> step = part.apply(read);
        OperationResult result = io.operate(object.name(), read);
        if (result.version() != first.version()) {
            throw new CommandFailed("error from export: " + object.name() + " has changed meanwhile: stop its writers");
        }
        return result.get(step);
    }
}
