package io.spirula.osd.op;

import static io.spirula.common.config.OsdConf.OSD_MAX_ATTR_NAME_LEN;
import static io.spirula.common.config.OsdConf.OSD_MAX_ATTR_SIZE;
import static io.spirula.common.config.OsdConf.OSD_MAX_OBJECT_NAMESPACE_LEN;
import static io.spirula.common.config.OsdConf.OSD_MAX_OBJECT_NAME_LEN;
import static io.spirula.common.config.OsdConf.OSD_MAX_OBJECT_SIZE;
import static io.spirula.common.config.OsdConf.OSD_MAX_OMAP_BYTES_PER_REQUEST;
import static io.spirula.common.config.OsdConf.OSD_MAX_OMAP_ENTRIES_PER_REQUEST;
import static io.spirula.common.config.OsdConf.OSD_MAX_PGLS;
import static io.spirula.common.config.OsdConf.OSD_MAX_WRITE_OP_REPLY_LEN;
import static io.spirula.common.config.OsdConf.OSD_MAX_WRITE_SIZE;

import io.spirula.common.config.Config;
import io.spirula.common.types.ObjectId;
import io.spirula.osd.store.ObjectStore;

/**
 * The limits of operations' sizes: Ceph's osd_max_* options.
 *
 * @param maxWriteBytes osd_max_write_size, for one message's data
 * @param maxObjectBytes osd_max_object_size
 * @param maxObjectNameBytes osd_max_object_name_len, also for locator keys
 * @param maxNamespaceBytes osd_max_object_namespace_len
 * @param maxAttributeBytes osd_max_attr_size; 0 for no limit
 * @param maxAttributeNameBytes osd_max_attr_name_len
 * @param maxOmapEntries osd_max_omap_entries_per_request
 * @param maxOmapBytes osd_max_omap_bytes_per_request
 * @param maxWriteReplyBytes osd_max_write_op_reply_len
 * @param maxListEntries osd_max_pgls
 * @param maxRequestBytes the most data that one request may read in one op, return or write; it depends on the heap
 *     size
 */
public record OpLimits(
        long maxWriteBytes,
        long maxObjectBytes,
        int maxObjectNameBytes,
        int maxNamespaceBytes,
        long maxAttributeBytes,
        int maxAttributeNameBytes,
        int maxOmapEntries,
        long maxOmapBytes,
        int maxWriteReplyBytes,
        int maxListEntries,
        long maxRequestBytes) {
    /**
     * The upper bound of {@code maxRequestBytes}, reached with a large heap. It exceeds the largest object, and fits
     * into one message.
     */
    private static final long REQUEST_BYTES_MAX = 160L << 20;

    /** The limits with the default configuration, which matches Ceph Pacific's. */
    public static final OpLimits DEFAULT = of(Config.defaults());

    /**
     * Reads the limits from the configuration.
     *
     * @throws io.spirula.common.config.ConfigException if an option has an invalid value
     */
    public static OpLimits of(Config config) {
        return of(config, REQUEST_BYTES_MAX);
    }

    /** Reads the limits from the configuration, and caps the data of one request at {@code requestBytes}. */
    public static OpLimits of(Config config, long requestBytes) {
        return new OpLimits(
                Math.min(config.get(OSD_MAX_WRITE_SIZE) << 20, requestBytes),
                Math.min(config.get(OSD_MAX_OBJECT_SIZE), ObjectStore.MAX_OBJECT_BYTES),
                config.count(OSD_MAX_OBJECT_NAME_LEN),
                config.count(OSD_MAX_OBJECT_NAMESPACE_LEN),
                config.get(OSD_MAX_ATTR_SIZE),
                config.count(OSD_MAX_ATTR_NAME_LEN),
                config.count(OSD_MAX_OMAP_ENTRIES_PER_REQUEST),
                config.get(OSD_MAX_OMAP_BYTES_PER_REQUEST),
                config.count(OSD_MAX_WRITE_OP_REPLY_LEN),
                config.count(OSD_MAX_PGLS),
                Math.min(requestBytes, REQUEST_BYTES_MAX));
    }

    /** Returns whether the name, the locator key or the namespace is too long for an object. */
    public boolean isTooLong(ObjectId id) {
        return Math.max(id.name().size(), id.key().size()) > maxObjectNameBytes
                || id.namespace().size() > maxNamespaceBytes;
    }

    /** Returns the maximum number of bytes that one request may write. */
    public long maxChangedBytes() {
        return Math.min(maxRequestBytes, Math.max(maxWriteBytes, maxObjectBytes));
    }

    /**
     * Returns the maximum length in bytes of an input or value that an op decodes into Java objects, which need many
     * times that size.
     */
    long maxDecodedBytes() {
        return maxRequestBytes / 8;
    }
}
