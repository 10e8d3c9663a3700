package io.spirula.common.message.cephfs;

import io.spirula.common.encoding.Codec;

/** The quota of a CephFS directory tree; 0 means no limit. Ceph: quota_info_t. */
public record Quota(long maxBytes, long maxFiles) {
    public static final Quota NONE = new Quota(0, 0);

    public static final Codec<Quota> CODEC = Codec.struct(
            1, 1, (quota, out) -> out.u64(quota.maxBytes).u64(quota.maxFiles), in -> new Quota(in.u64(), in.u64()));

    public boolean isSet() {
        return maxBytes != 0 || maxFiles != 0;
    }
}
