package io.spirula.common.monclient;

import io.spirula.common.message.mon.LogEntry;

/**
 * Writes entries to the cluster log, which {@code ceph -w} and {@code ceph log last} show to administrators. Use it
 * sparingly, and never in a way that lets a client cause many entries. Ceph: clog, LogClient's channel {@code cluster}.
 */
@FunctionalInterface
public interface ClusterLog {

    void log(LogEntry.Level level, String text);

    default void debug(String text) {
        log(LogEntry.Level.DEBUG, text);
    }

    default void info(String text) {
        log(LogEntry.Level.INFO, text);
    }

    default void warn(String text) {
        log(LogEntry.Level.WARN, text);
    }

    default void error(String text) {
        log(LogEntry.Level.ERROR, text);
    }
}
