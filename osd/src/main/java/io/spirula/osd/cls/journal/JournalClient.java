package io.spirula.osd.cls.journal;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Codec;
import java.util.List;

/**
 * A registered reader of a journal: the image itself, or a mirror of it. Ceph: cls::journal::Client.
 *
 * @param committed the newest positions up to which the client has replayed the journal; empty if it has not begun
 */
record JournalClient(Bytes id, Bytes data, List<JournalPosition> committed, int state) {
    static final int CONNECTED = 0;
    static final int DISCONNECTED = 1;

    static final Codec<JournalClient> CODEC = Codec.struct(
            1,
            1,
            (c, out) -> out.bytes(c.id)
                    .bytes(c.data)
                    .put(JournalPosition.LIST, c.committed)
                    .u8(c.state),
            in -> new JournalClient(in.name(), in.name(), in.get(JournalPosition.LIST), in.u8()));
}
