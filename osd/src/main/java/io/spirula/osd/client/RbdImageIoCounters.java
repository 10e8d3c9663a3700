package io.spirula.osd.client;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.message.mgr.RbdImageIoStats;
import io.spirula.common.message.mgr.RbdImageIoStats.ImageId;
import io.spirula.common.message.mgr.RbdImageIoStats.IoTotals;
import io.spirula.common.message.op.OsdOpReply;
import io.spirula.common.types.ObjectId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Counts the clients' operations on each rbd image of the pools that the manager asks for. */
public final class RbdImageIoCounters {
    private static final Bytes PREFIX = Bytes.of("rbd_data.");

    /**
     * Matches the name of an rbd data object. In a separate data pool, the id of the image's own pool precedes the
     * image's id.
     */
    private static final Pattern NAME = Pattern.compile("rbd_data\\.(?:([0-9]{1,18})\\.)?([^.]{1,64})\\.[^.]+");

    private static final int NAMESPACE_BYTES_MAX = 256;

    private final Map<ImageId, RbdImageIoStats> loads = new HashMap<>();
    private Set<Long> pools = Set.of();

    /** Sets the pools whose images are counted. */
    public void watch(Set<Long> ids) {
        pools = ids;
    }

    /** Adds a completed request with a latency of {@code nanos} to the counters of its rbd image, if it has one. */
    public void answered(ClientOp op, OsdOpReply reply, long nanos) {
        if (pools.isEmpty()) {
            return;
        }
        long bytes = op.writes()
                ? op.inputBytes()
                : reply.ops().stream().mapToLong(o -> o.output().size()).sum();
        count(op.message().object(), op.writes(), new IoTotals(1, bytes, nanos));
    }

    void count(ObjectId object, boolean isWrite, IoTotals sum) {
        if (!object.name().startsWith(PREFIX) || object.namespace().size() > NAMESPACE_BYTES_MAX) {
            return;
        }
        Matcher name = NAME.matcher(object.name().utf8());
        if (!name.matches()) {
            return;
        }
        long pool = name.group(1) == null ? object.pool() : Long.parseLong(name.group(1));
        ImageId image = new ImageId(pool, object.namespace().utf8(), name.group(2));
        if (pools.contains(pool) && (loads.size() < RbdImageIoStats.IMAGES_MAX || loads.containsKey(image))) {
            RbdImageIoStats load = isWrite
                    ? new RbdImageIoStats(image, IoTotals.ZERO, sum)
                    : new RbdImageIoStats(image, sum, IoTotals.ZERO);
            loads.merge(image, load, RbdImageIoStats::plus);
        }
    }

    /** Returns the I/O counters of each rbd image since the last call, and resets them. */
    public List<RbdImageIoStats> take() {
        List<RbdImageIoStats> taken = List.copyOf(loads.values());
        loads.clear();
        return taken;
    }
}
