package io.spirula.rgw.auth;

import io.spirula.common.env.Clock;
import io.spirula.rgw.message.Request;
import java.time.Instant;

/** The time of a gateway, which a test may move ahead of that of the gateway's clients. */
public interface GatewayClock extends Clock {
    /** Returns the time with which the times in a request's signature are compared. */
    Instant timeOfSender(Request request);
}
