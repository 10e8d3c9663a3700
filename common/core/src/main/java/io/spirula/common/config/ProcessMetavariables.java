package io.spirula.common.config;

import java.util.Map;

/**
 * Provides the values of the process's metavariables, such as {@code $pid} and {@code $host}, which option values may
 * contain.
 */
public final class ProcessMetavariables {
    private ProcessMetavariables() {}

    /**
     * Returns the values of the metavariables {@code $pid}, {@code $cctid}, {@code $home} and {@code $host} for this
     * process.
     *
     * @param environment the environment variables of the process
     */
    public static Map<String, String> of(Map<String, String> environment) {
        return Map.of(
                "pid", Long.toString(ProcessHandle.current().pid()),
                // This id distinguishes the sockets of several clients in one process.
                "cctid", Integer.toUnsignedString(System.identityHashCode(new Object())),
                "home", home(environment),
                "host", HostName.brief());
    }

    /** Returns the user's home directory, which Windows names in {@code USERPROFILE}. */
    static String home(Map<String, String> environment) {
        return environment.getOrDefault("HOME", environment.getOrDefault("USERPROFILE", "/"));
    }
}
