package io.spirula.mon.session;

import io.spirula.common.encoding.Codec;
import io.spirula.common.types.EntityAddr;
import io.spirula.common.types.EntityName;
import java.util.Collection;
import java.util.List;

/**
 * A connected client, identified as in a blocklist entry.
 *
 * @param address the IP address of the client's socket, combined with the nonce that the client announces. The client
 *     cannot forge the IP address
 */
record ClientInstance(EntityAddr address, EntityName key) {
    static final Codec<ClientInstance> CODEC = Codec.of(
            (client, out) -> out.put(EntityAddr.CODEC, client.address).put(EntityName.CODEC, client.key),
            in -> new ClientInstance(in.get(EntityAddr.CODEC), in.get(EntityName.CODEC)));

    static List<ClientInstance> of(Collection<MonSession> sessions) {
        return sessions.stream()
                .filter(session -> session.addrs().front().port() == 0)
                .map(session -> new ClientInstance(addressOf(session), session.name()))
                .toList();
    }

    private static EntityAddr addressOf(MonSession session) {
        String host = session.connection().socketAddr().host();
        return new EntityAddr(EntityAddr.Kind.ANY, session.addrs().front().nonce(), host, 0);
    }
}
