package io.spirula.common.message.mgr;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.encoding.MalformedInput;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.function.Function;

/**
 * The I/O statistics of one rbd image. In {@link MgrConfigure}, the manager lists the pools whose images OSDs should
 * count. In each {@link MgrReport}, an OSD lists its counts since the previous report. Both lists are Spirula's
 * extensions. They are appended to Ceph's messages, so upstream daemons ignore them.
 */
public record RbdImageIoStats(ImageId image, IoTotals reads, IoTotals writes) {
    /** The maximum number of rbd images for which a daemon keeps I/O statistics. */
    public static final int IMAGES_MAX = 10_000;

    /**
     * Identifies an rbd image.
     *
     * @param pool the pool of the image's header; its data may be in another one
     */
    public record ImageId(long pool, String namespace, String id) {}

    /** The number of operations, their bytes, and the sum of their latencies. */
    public record IoTotals(long ops, long bytes, long nanos) {
        public static final IoTotals ZERO = new IoTotals(0, 0, 0);

        IoTotals plus(IoTotals other) {
            return new IoTotals(ops + other.ops, bytes + other.bytes, nanos + other.nanos);
        }

        private void encode(Encoder out) {
            out.u64(ops).u64(bytes).u64(nanos);
        }

        private static IoTotals decode(Decoder in) {
            return new IoTotals(in.u64(), in.u64(), in.u64());
        }
    }

    public RbdImageIoStats plus(RbdImageIoStats other) {
        return new RbdImageIoStats(image, reads.plus(other.reads), writes.plus(other.writes));
    }

    private void encode(Encoder out) {
        out.u64(image.pool).string(image.namespace).string(image.id);
        reads.encode(out);
        writes.encode(out);
    }

    private static RbdImageIoStats decode(Decoder in) {
        return new RbdImageIoStats(
                new ImageId(in.u64(), in.string(), in.string()), IoTotals.decode(in), IoTotals.decode(in));
    }

    /**
     * Encodes the {@linkplain MgrConfigure#metricQueries metric queries} that ask OSDs for the I/O statistics of the
     * rbd images in {@code pools}.
     */
    public static Bytes query(Set<Long> pools) {
        return pools.isEmpty()
                ? MgrConfigure.NO_METRICS
                : new Encoder()
                        .raw(MgrConfigure.NO_METRICS)
                        .list(pools, (pool, out) -> out.u64(pool))
                        .toBytes();
    }

    /** Returns the pools for whose rbd images the manager requests I/O statistics. */
    public static Set<Long> queried(MgrConfigure message) {
        return Set.copyOf(listAfter(MgrConfigure.NO_METRICS, message.metricQueries(), Decoder::u64));
    }

    /**
     * Encodes the I/O statistics of rbd images as the {@linkplain MgrReport#metrics metrics} of an OSD's report to the
     * manager.
     */
    public static Bytes report(Collection<RbdImageIoStats> loads) {
        return loads.isEmpty()
                ? MgrReport.NO_METRICS
                : new Encoder()
                        .raw(MgrReport.NO_METRICS)
                        .list(loads, RbdImageIoStats::encode)
                        .toBytes();
    }

    public static List<RbdImageIoStats> reported(MgrReport message) {
        return listAfter(MgrReport.NO_METRICS, message.metrics(), RbdImageIoStats::decode);
    }

    /**
     * Decodes the list that follows the prefix {@code start}. Returns an empty list if the prefix or the list is
     * missing or malformed.
     */
    private static <T> List<T> listAfter(Bytes start, Bytes bytes, Function<Decoder, T> element) {
        if (bytes.size() == start.size() || !bytes.startsWith(start)) {
            return List.of();
        }
        try {
            return new Decoder(bytes).skip(start.size()).list(element);
        } catch (MalformedInput e) {
            return List.of();
        }
    }
}
