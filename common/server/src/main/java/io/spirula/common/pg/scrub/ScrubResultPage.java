package io.spirula.common.pg.scrub;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Codec;
import io.spirula.common.encoding.Decoder;
import java.util.List;

/**
 * One page of a scrub's results for a placement group: {@link InconsistentObject}s, or inconsistent snap sets, each
 * encoded separately. Ceph: scrub_ls_result_t (common/scrub_types.cc).
 *
 * @param interval the first epoch of the placement group's current interval; results of earlier intervals are invalid
 */
public record ScrubResultPage(int interval, List<Bytes> found) {
    /**
     * A request for one page. Ceph: scrub_ls_arg_t.
     *
     * @param interval the interval of the pages before, or 0 for the first page
     * @param snapSets whether snap sets are requested instead of objects
     */
    public record Request(
            int interval, boolean snapSets, Bytes afterName, Bytes afterNamespace, long afterSnap, long most) {
        public static final Codec<Request> CODEC = Codec.struct(
                1,
                1,
                (r, out) -> out.u32(r.interval)
                        .u32(r.snapSets ? 1 : 0)
                        .bytes(r.afterName)
                        .bytes(r.afterNamespace)
                        .u64(r.afterSnap)
                        .u64(r.most),
                in -> new Request(in.i32(), in.i32() != 0, in.name(), in.name(), in.u64(), in.u64()));
    }

    public static final Codec<ScrubResultPage> CODEC = Codec.struct(
            1,
            1,
            (l, out) -> out.u32(l.interval).list(l.found, (f, e) -> e.bytes(f)),
            in -> new ScrubResultPage(in.i32(), in.list(Decoder::bytes)));

    public ScrubResultPage {
        found = List.copyOf(found);
    }
}
