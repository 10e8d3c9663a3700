package io.spirula.common.message;

import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;

/**
 * The common first fields of all messages to and from a monitor's Paxos services: the sender's map version, and two
 * fields that have been unused since jewel. Ceph: PaxosServiceMessage.
 */
public final class PaxosServiceHeader {
    private PaxosServiceHeader() {}

    public static Encoder encode(long version, Encoder out) {
        return out.u64(version).u16(-1).u64(0);
    }

    public static long decode(Decoder in) {
        long version = in.u64();
        in.skip(10);
        return version;
    }
}
