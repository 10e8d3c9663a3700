package io.spirula.common.msgr;

import io.spirula.common.types.EntityAddr;
import io.spirula.common.types.EntityName;
import io.spirula.common.types.EntityType;
import org.jspecify.annotations.Nullable;

/**
 * Identifies a session in a messenger. A peer claims its address without proof, so the key includes what the handshake
 * has proved. A peer that claims another peer's address can neither end that peer's session nor receive its messages.
 *
 * @param owner the authenticated name of a peer that this side only serves; null for a daemon to which this side may
 *     connect, because it knows only the type and the address then
 */
record SessionKey(
        EntityType type, EntityAddr address, @Nullable EntityName owner) {}
