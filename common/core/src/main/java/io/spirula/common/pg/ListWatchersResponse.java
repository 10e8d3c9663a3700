package io.spirula.common.pg;

import io.spirula.common.encoding.Codec;
import io.spirula.common.types.EntityAddr;
import io.spirula.common.types.EntityId;
import java.util.List;

/** The watchers of an object. Ceph: obj_list_watch_response_t. */
public record ListWatchersResponse(List<Watcher> watchers) {
    /** One client's watch on the object. Ceph: watch_item_t. */
    public record Watcher(EntityId client, long cookie, int timeoutSeconds, EntityAddr addr) {
        private static final Codec<Watcher> CODEC = Codec.struct(
                2,
                1,
                (w, out) -> out.put(EntityId.CODEC, w.client)
                        .u64(w.cookie)
                        .u32(w.timeoutSeconds)
                        .put(EntityAddr.CODEC, w.addr),
                (in, v) -> new Watcher(
                        in.get(EntityId.CODEC),
                        in.u64(),
                        in.i32(),
                        v >= 2 ? in.get(EntityAddr.CODEC) : EntityAddr.NONE));
    }

    public static final Codec<ListWatchersResponse> CODEC = Codec.struct(
            1,
            1,
            (r, out) -> out.list(r.watchers, Watcher.CODEC::encode),
            in -> new ListWatchersResponse(in.list(Watcher.CODEC::decode)));

    public ListWatchersResponse {
        watchers = List.copyOf(watchers);
    }
}
