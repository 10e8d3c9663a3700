package io.spirula.osd.op;

import io.spirula.common.pg.ReqId;
import io.spirula.common.types.EntityAddr;
import java.time.Instant;

/**
 * The origin of a request: its id, the client's address and the client's mtime.
 *
 * @param mtime the time by the client's clock, or the epoch if the client gives none
 */
public record ClientRequestOrigin(ReqId reqid, EntityAddr address, Instant mtime) {}
