package io.spirula.common.config;

import java.util.Map;

/** The values of variables such as {@code $pid} and {@code $host}, which options may contain. */
public final class Surroundings {
    private Surroundings() {}

    /**
     * Returns the variables' values for this process.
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
