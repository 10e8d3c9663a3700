package io.spirula.tools.objectstore;

import io.spirula.common.command.Json;
import io.spirula.common.format.TimeFormats;
import io.spirula.common.pg.ObjectInfo;
import io.spirula.common.pg.SnapSet;
import io.spirula.common.types.IntervalSet;
import io.spirula.common.types.ObjectId;
import java.util.StringJoiner;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The output of the action {@code dump}. Source: object_info_t::dump and SnapSet::dump. */
final class ObjectDump {
    private ObjectDump() {}

    /**
     * Returns the description of an object.
     *
     * @param size the size of the stored data
     * @param snapSet null if the object is a clone
     */
    static Json of(ObjectId object, ObjectInfo info, long size, @Nullable SnapSet snapSet) {
        Json all = Json.object()
                .put("id", Json.raw(new StoredObjectName(null, object).toString()))
                .put("info", info(info))
                .put("stat", Json.object().put("size", size));
        return snapSet == null ? all : all.put("SnapSet", snapSet(snapSet));
    }

    private static Json info(ObjectInfo info) {
        Json watchers = Json.object();
        info.watchers()
                .forEach((watcher, watch) -> watchers.put(
                        watcher.client().toString(),
                        Json.object()
                                .put("cookie", watch.cookie())
                                .put("timeout_seconds", watch.timeoutSeconds())
                                .put("addr", Json.address(watch.addr()))));
        return Json.object()
                .put("oid", Json.raw(new StoredObjectName(null, info.object()).toString()))
                .put("version", info.version().toString())
                .put("prior_version", info.priorVersion().toString())
                .put("last_reqid", info.lastReqId().toString())
                .put("user_version", info.userVersion())
                .put("size", info.size())
                .put("mtime", TimeFormats.local(info.mtime()))
                .put("local_mtime", TimeFormats.local(info.localMtime()))
                .put("lost", info.hasFlag(ObjectInfo.FLAG_LOST) ? 1 : 0)
                .put("flags", info.flagNames())
                .put("truncate_seq", info.truncateSequence())
                .put("truncate_size", info.truncateSize())
                .put("data_digest", String.format("0x%08x", info.dataDigest()))
                .put("omap_digest", String.format("0x%08x", info.omapDigest()))
                .put("expected_object_size", info.allocHint().expectedObjectSize())
                .put("expected_write_size", info.allocHint().expectedWriteSize())
                .put("alloc_hint_flags", info.allocHint().flags())
                .put("watchers", watchers);
    }

    private static Json snapSet(SnapSet set) {
        Function<Long, Object> describe = clone -> Json.object()
                .put("snap", clone)
                .put("size", set.cloneSize().getOrDefault(clone, 0L))
                .put("overlap", text(set.cloneOverlap().get(clone)))
                .put("snaps", set.snapsOf(clone));
        return Json.object().put("seq", set.sequence()).put("clones", Json.list(set.clones(), describe));
    }

    private static String text(@Nullable IntervalSet ranges) {
        StringJoiner text = new StringJoiner(",", "[", "]");
        if (ranges != null) {
            ranges.ranges().forEach((from, length) -> text.add(from + "~" + length));
        }
        return text.toString();
    }
}
