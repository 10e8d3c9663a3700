package io.spirula.osd.scrub;

import io.spirula.common.pg.ObjectInfo;

/** Formats an object's info as one line, as in Ceph's log. Source: operator<< of object_info_t. */
final class ObjectInfoFormatter {
    private ObjectInfoFormatter() {}

    static String of(ObjectInfo info) {
        ObjectInfo.AllocHint hint = info.allocHint();
        return info.object() + "(" + info.version() + " " + info.lastReqId()
                + (info.flags() == 0 ? "" : " " + String.join("|", info.flagNames()))
                + " s " + info.size() + " uv " + info.userVersion()
                + (info.hasFlag(ObjectInfo.FLAG_DATA_DIGEST) ? " dd " + Integer.toHexString(info.dataDigest()) : "")
                + (info.hasFlag(ObjectInfo.FLAG_OMAP_DIGEST) ? " od " + Integer.toHexString(info.omapDigest()) : "")
                + " alloc_hint [" + hint.expectedObjectSize() + " " + hint.expectedWriteSize() + " " + hint.flags()
                + "])";
    }
}
