package io.spirula.osd.peering;

import io.spirula.common.encoding.MalformedInput;
import io.spirula.common.message.Message;
import io.spirula.common.message.pg.BackfillReserve;
import io.spirula.common.message.pg.RecoveryReserve;
import io.spirula.common.types.ShardPgId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A message about a remote reservation for recovery or backfill, in one form for both wire formats. Ceph:
 * MRecoveryReserve, MBackfillReserve.
 */
public record ReserveMessage(boolean backfill, Kind kind, int priority) {
    /** The primary's request, the reply to it, or the end of a reservation by either side. */
    public enum Kind {
        REQUEST,
        GRANT,
        REJECT_TOOFULL,
        RELEASE,
        REVOKE_TOOFULL,
        REVOKE
    }

    /** The kinds of a recovery reservation message, indexed by their wire value. Upstream Ceph lacks the last one. */
    private static final List<Kind> RECOVERY_KINDS =
            List.of(Kind.REQUEST, Kind.GRANT, Kind.RELEASE, Kind.REVOKE, Kind.REVOKE_TOOFULL);

    private static final List<Kind> BACKFILL_KINDS = List.of(Kind.values());

    /**
     * Converts a recovery or backfill reservation message to this common form. Returns null for any other message.
     *
     * @throws io.spirula.common.encoding.MalformedInput if the kind of the reservation message is unknown
     */
    static @Nullable ReserveMessage of(Message message) {
        return switch (message) {
            case RecoveryReserve m ->
                new ReserveMessage(false, kind(RECOVERY_KINDS, m.kind()), m.reservationPriority());
            case BackfillReserve m -> new ReserveMessage(true, kindOf(m), m.reservationPriority());
            default -> null;
        };
    }

    public static Kind kindOf(BackfillReserve message) {
        return kind(BACKFILL_KINDS, message.kind());
    }

    private static Kind kind(List<Kind> kinds, int number) {
        if (number < 0 || number >= kinds.size()) {
            throw new MalformedInput("a reservation message of unknown kind " + number);
        }
        return kinds.get(number);
    }

    /**
     * Returns the reservation message to send.
     *
     * @param primaryBytes the PG's size on the primary, in a backfill request
     * @param shardBytes the bytes of the PG that the target has already
     */
    Message toWire(ShardPgId pg, int epoch, long primaryBytes, long shardBytes) {
        return backfill
                ? new BackfillReserve(pg, epoch, BACKFILL_KINDS.indexOf(kind), priority, primaryBytes, shardBytes)
                : new RecoveryReserve(pg, epoch, RECOVERY_KINDS.indexOf(kind), priority);
    }
}
