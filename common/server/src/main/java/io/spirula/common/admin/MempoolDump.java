package io.spirula.common.admin;

import io.spirula.common.command.Json;
import java.lang.management.BufferPoolMXBean;
import java.lang.management.ManagementFactory;
import java.util.List;

/**
 * Answers {@code dump_mempools} with this process's memory, in the form of Ceph's memory pools. All of Ceph's pools are
 * listed, because tools look for them. Only {@code buffer_anon} (buffers outside the Java heap) is counted, and
 * {@code java_heap}, which Ceph does not have. Source: common/mempool.cc.
 */
final class MempoolDump {
    private static final List<String> NAMES = List.of(
            "bloom_filter",
            "bluestore_alloc",
            "bluestore_cache_data",
            "bluestore_cache_onode",
            "bluestore_cache_meta",
            "bluestore_cache_other",
            "bluestore_Buffer",
            "bluestore_Extent",
            "bluestore_Blob",
            "bluestore_SharedBlob",
            "bluestore_inline_bl",
            "bluestore_fsck",
            "bluestore_txc",
            "bluestore_writing_deferred",
            "bluestore_writing",
            "bluefs",
            "bluefs_file_reader",
            "bluefs_file_writer",
            "buffer_anon",
            "buffer_meta",
            "osd",
            "osd_mapbl",
            "osd_pglog",
            "osdmap",
            "osdmap_mapping",
            "pgmap",
            "mds_co",
            "unittest_1",
            "unittest_2");

    private MempoolDump() {}

    static Json dump() {
        long buffers = 0;
        long bytes = 0;
        for (BufferPoolMXBean pool : ManagementFactory.getPlatformMXBeans(BufferPoolMXBean.class)) {
            if (pool.getName().equals("direct")) {
                buffers = pool.getCount();
                bytes = pool.getMemoryUsed();
            }
        }
        long heap = ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
        Json pools = Json.object();
        for (String name : NAMES) {
            pools.put(name, name.equals("buffer_anon") ? pool(buffers, bytes) : pool(0, 0));
        }
        pools.put("java_heap", pool(0, heap));
        return Json.object()
                .put("mempool", Json.object().put("by_pool", pools).put("total", pool(buffers, bytes + heap)));
    }

    private static Json pool(long items, long bytes) {
        return Json.object().put("items", items).put("bytes", bytes);
    }
}
