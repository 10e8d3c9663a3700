package io.spirula.osd.peering;

import io.spirula.common.message.Message;
import io.spirula.common.message.pg.BackfillReserve;
import io.spirula.common.message.pg.OsdPgInfo2;
import io.spirula.common.message.pg.OsdPgLease;
import io.spirula.common.message.pg.OsdPgLeaseAck;
import io.spirula.common.message.pg.OsdPgLog;
import io.spirula.common.message.pg.OsdPgNotify2;
import io.spirula.common.message.pg.OsdPgQuery2;
import io.spirula.common.message.pg.OsdPgRemove;
import io.spirula.common.message.pg.RecoveryReserve;
import io.spirula.common.pg.PgNotify;
import io.spirula.common.pg.PgQuery;
import io.spirula.common.pg.PgShard;
import io.spirula.common.types.ShardPgId;
import org.jspecify.annotations.Nullable;

/**
 * A received peering message, with the PG, sender and epochs that each message type stores in different fields.
 *
 * @param pg the PG, with this OSD's shard
 * @param from the sender. Lease, reservation and removal messages do not carry its shard.
 * @param epochSent the sender's map epoch
 * @param queryEpoch the epoch of the query that the message answers, or otherwise that of the sender's interval. A
 *     message from before the receiver's last peering reset is dropped.
 */
public record PeeringMessage(Message content, ShardPgId pg, PgShard from, int epochSent, int queryEpoch) {

    /**
     * Wraps a message from {@code osd}, or returns null if it is not a peering message.
     *
     * @throws io.spirula.common.encoding.MalformedInput if it is a reservation message of an unknown kind
     */
    public static @Nullable PeeringMessage of(int osd, Message message) {
        ReserveMessage.of(message); // an unknown kind fails now, and not after the wait for a map
        PgShard whole = PgShard.replica(osd);
        return switch (message) {
            case OsdPgNotify2(ShardPgId pg, PgNotify n) ->
                new PeeringMessage(message, pg, new PgShard(osd, n.from()), n.epochSent(), n.queryEpoch());
            case OsdPgQuery2(ShardPgId pg, PgQuery q) ->
                new PeeringMessage(message, pg, new PgShard(osd, q.from()), q.epochSent(), q.epochSent());
            case OsdPgInfo2 m ->
                new PeeringMessage(m, m.pg(), new PgShard(osd, m.info().pg().shard()), m.epochSent(), m.minEpoch());
            case OsdPgLog m ->
                new PeeringMessage(m, m.info().pg().at(m.to()), new PgShard(osd, m.from()), m.epoch(), m.queryEpoch());
            case OsdPgRemove m
            when m.pgs().size() == 1 -> new PeeringMessage(m, m.pgs().getFirst(), whole, m.epoch(), m.epoch());
            case OsdPgLease m -> new PeeringMessage(m, m.pg(), whole, m.epoch(), m.epoch());
            case OsdPgLeaseAck m -> new PeeringMessage(m, m.pg(), whole, m.epoch(), m.epoch());
            case RecoveryReserve m -> new PeeringMessage(m, m.pg(), whole, m.queryEpoch(), m.queryEpoch());
            case BackfillReserve m -> new PeeringMessage(m, m.pg(), whole, m.queryEpoch(), m.queryEpoch());
            default -> null;
        };
    }
}
