package io.spirula.common.message.osd;

import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.encoding.MalformedInput;
import io.spirula.common.types.EntityAddr;
import java.util.List;

/**
 * An OSD's request that a heartbeat peer connect to its ports, or the peer's answer. It is part of an {@link OsdPing}.
 * Ceph has no such request, and release 0.1.0 ignores it.
 *
 * @param round identifies the request, which is repeated until its result has arrived
 * @param addrs in a request, the addresses to connect to; in a result, those that the peer could not connect to
 */
public record PortProbe(Kind kind, long round, List<EntityAddr> addrs) {
    /** The kinds of requests and answers. The ordinal is the code in the message. */
    public enum Kind {
        /** A request whose result is sent with the reply to a later heartbeat. */
        REQUEST,
        /** The request of an OSD that waits to boot. The result is sent as soon as it is known. */
        URGENT_REQUEST,
        /** The peer is still trying. */
        PENDING,
        RESULT,
        /** The result of a peer that others cannot connect to either. */
        RESULT_OF_UNREACHABLE_PEER
    }

    public PortProbe {
        addrs = List.copyOf(addrs);
    }

    @SuppressWarnings("EnumOrdinal")
    void encode(Encoder out) {
        out.u8(kind.ordinal()).u64(round).list(addrs, (addr, o) -> o.put(EntityAddr.CODEC, addr));
    }

    @SuppressWarnings("EnumOrdinal")
    static PortProbe decode(Decoder in) {
        var probe = new PortProbe(
                Decoder.constant(Kind.values(), Kind::ordinal, in.u8(), "kind of port probe"),
                in.u64(),
                in.list(d -> d.get(EntityAddr.CODEC)));
        if (probe.addrs.size() > UnreachablePort.Role.values().length) {
            throw new MalformedInput("a probe of " + probe.addrs.size() + " ports");
        }
        if (probe.addrs.stream().anyMatch(addr -> addr.ip() == null)) {
            throw new MalformedInput("a probe of a port without an IP address");
        }
        return probe;
    }
}
