package io.spirula.osd.client;

import io.spirula.common.auth.caps.OsdCaps;
import io.spirula.common.env.LogRateLimiter;
import io.spirula.common.message.op.OsdOpReply;
import io.spirula.common.monclient.AuditLog;
import io.spirula.common.msgr.Connection;
import io.spirula.osd.hook.ObjectHookRegistry;
import io.spirula.osd.op.OpLimits;
import io.spirula.osd.pgcore.OsdServices;

/** The services of an OSD that clients' operations use. */
public interface OsdServicesForClientOps extends OsdServices {
    OpLimits limits();

    AuditLog audit();

    /** Returns the rate limiter for log lines that client requests cause. */
    LogRateLimiter logLimit();

    /** Sends a client the OSD maps that it does not have yet. */
    void shareMap(Connection client);

    /** Returns a client's capabilities on this OSD. */
    OsdCaps capsOf(Connection client);

    /** Returns the installed plugins that may veto and observe client writes. */
    ObjectHookRegistry hooks();

    BackoffPolicy backoffPolicy();

    /** Returns an id for a new backoff. */
    long nextBackoffId();

    /**
     * Makes a sender repeat its unanswered messages, which this OSD may then drop. A client's connection is closed, so
     * that the client sends its requests again. Another OSD loses its session, so that none of its later messages
     * arrives before a new interval begins. A monitor is asked again for the PGs to create.
     */
    void disconnect(Connection sender);

    /** Updates the OSD's performance counters for a client request that has been answered. */
    void answered(ClientOp op, OsdOpReply reply);
}
