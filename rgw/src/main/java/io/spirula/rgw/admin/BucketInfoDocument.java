package io.spirula.rgw.admin;

import io.spirula.common.format.Formatter;
import io.spirula.common.format.TimeFormats;
import io.spirula.rgw.storage.Bucket;
import io.spirula.rgw.storage.Quota;
import io.spirula.rgw.storage.StorageUsage;
import org.jspecify.annotations.Nullable;

/** Writes what radosgw-admin and the REST API tell about buckets. */
record BucketInfoDocument(Formatter out) {
    private static final int KIB = 1024;

    /**
     * Writes the output of {@code radosgw-admin bucket stats}. The field num_shards is always 0, because the storage
     * driver shards bucket indexes internally.
     */
    void statistics(Bucket bucket, @Nullable StorageUsage usage) {
        out.openObject("stats")
                .put("bucket", bucket.name())
                .put("num_shards", 0)
                .put("tenant", bucket.tenant())
                .put("zonegroup", ZoneDocument.GROUP_ID)
                .put("placement_rule", ZoneDocument.PLACEMENT);
        placement();
        out.put("id", bucket.id())
                .put("marker", bucket.id())
                .put("index_type", "Normal")
                .put("owner", bucket.owner())
                .put("ver", "0#1")
                .put("master_ver", "0#0")
                .put("mtime", TimeFormats.utc(bucket.created()))
                .put("creation_time", TimeFormats.utc(bucket.created()))
                .put("max_marker", "0#");
        if (usage != null) {
            usage(usage);
        }
        new UserDocument(out).quota("bucket_quota", Quota.of(bucket.document(Quota.OF_BUCKET)));
        out.close();
    }

    private void placement() {
        out.openObject("explicit_placement")
                .put("data_pool", "")
                .put("data_extra_pool", "")
                .put("index_pool", "")
                .close();
    }

    void usage(StorageUsage usage) {
        out.openObject("usage");
        if (usage.objects() > 0) {
            category("rgw.main", usage.bytes(), usage.rounded(), usage.objects());
        }
        if (usage.parts() > 0) {
            category("rgw.multimeta", usage.parts(), usage.parts(), 0);
        }
        out.close();
    }

    void category(String name, long bytes, long rounded, long objects) {
        out.openObject(name)
                .put("size", bytes)
                .put("size_actual", rounded)
                .put("size_utilized", bytes)
                .put("size_kb", kib(bytes))
                .put("size_kb_actual", kib(rounded))
                .put("size_kb_utilized", kib(bytes))
                .put("num_objects", objects)
                .close();
    }

    static long kib(long bytes) {
        return (bytes + KIB - 1) / KIB;
    }

    /** Writes a bucket's entry point as {@code radosgw-admin metadata get} shows it. */
    void entryPoint(Bucket bucket) {
        out.openObject("bucket")
                .put("name", bucket.name())
                .put("marker", bucket.id())
                .put("bucket_id", bucket.id())
                .put("tenant", bucket.tenant());
        placement();
        out.close();
        out.put("owner", bucket.owner())
                .put("creation_time", TimeFormats.utc(bucket.created()))
                .put("linked", "true")
                .put("has_bucket_info", "false");
    }
}
