package io.spirula.common.msgr;

import io.spirula.common.types.EntityAddr;
import io.spirula.common.types.EntityName;
import io.spirula.common.types.EntityType;
import org.jspecify.annotations.Nullable;

/**
 * Identifies a session in a messenger. Besides the peer's address, which the peer claims without proof, the key
 * contains the peer's authenticated type and name. So a peer that claims another peer's address can neither end that
 * peer's session nor receive its messages.
 *
 * @param owner the peer's authenticated name if only the peer opens connections; null for a daemon to which this side
 *     may connect, because the name is unknown when connecting
 */
record MessengerSessionId(
        EntityType type, EntityAddr address, @Nullable EntityName owner) {}
