package io.spirula.tools;

import io.spirula.common.encoding.Bytes;
import io.spirula.librados.IoCtx;
import io.spirula.librados.OperationResult;
import io.spirula.librados.ReadOperation;
import io.spirula.librados.Step;
import io.spirula.librados.WriteOperation;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** All parts of an object that a client can read. */
public record ObjectContents(Bytes data, Map<Bytes, Bytes> xattrs, Bytes omapHeader, Map<Bytes, Bytes> omap) {
    /** Returns contents in which every part depends on {@code seed}. Without keys, there is no omap header. */
    public static ObjectContents sample(String seed, int sizeBytes, int keys) {
        byte[] data = new byte[sizeBytes];
        new Random(seed.hashCode()).nextBytes(data);
        return new ObjectContents(
                Bytes.wrap(data),
                Map.of(Bytes.of(seed), Bytes.of("value of " + seed)),
                keys == 0 ? Bytes.EMPTY : Bytes.of("header of " + seed),
                IntStream.range(0, keys)
                        .boxed()
                        .collect(Collectors.toMap(i -> Bytes.of(seed + i), i -> Bytes.of("value " + i))));
    }

    public static ObjectContents read(IoCtx io, String name) {
        ReadOperation read = new ReadOperation();
        Step<Map<Bytes, Bytes>> xattrs = read.xattrs();
        Step<Bytes> header = read.omapHeader();
        OperationResult found = io.operate(Bytes.of(name), read);
        return new ObjectContents(
                Bytes.wrap(io.read(name)), found.get(xattrs), found.get(header), io.omap(Bytes.of(name)));
    }

    /** Replaces an object with these contents, and returns them. */
    public ObjectContents write(IoCtx io, String name) {
        WriteOperation write = new WriteOperation().create(false).remove().writeFull(data);
        xattrs.forEach((key, value) -> write.setXattr(key.utf8(), value));
        io.operate(
                Bytes.of(name),
                omap.isEmpty() ? write : write.setOmapHeader(omapHeader).setOmap(omap));
        return this;
    }

    public ObjectContents withData(Bytes other) {
        return new ObjectContents(other, xattrs, omapHeader, omap);
    }

    @Override
    public String toString() {
        return "%d bytes with CRC %08x, xattrs %s, header '%s', %d keys"
                .formatted(data.size(), data.crc32c(0), xattrs.keySet(), omapHeader, omap.size());
    }
}
