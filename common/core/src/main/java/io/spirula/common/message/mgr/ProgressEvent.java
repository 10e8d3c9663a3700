package io.spirula.common.message.mgr;

import io.spirula.common.encoding.Codec;

/** The progress of a long activity of the cluster, from 0 to 1. Ceph: ProgressEvent. */
public record ProgressEvent(String text, float progress, boolean addToStatus) {
    public static final Codec<ProgressEvent> CODEC = Codec.struct(
            2,
            1,
            (e, out) -> out.string(e.text).f32(e.progress).bool(e.addToStatus),
            (in, version) -> new ProgressEvent(in.string(), in.f32(), version >= 2 && in.bool()));
}
