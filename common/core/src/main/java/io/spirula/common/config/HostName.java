package io.spirula.common.config;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Reads this host's name from the kernel, because system services have no environment variable with it. */
public final class HostName {
    private static final Path FILE = Path.of("/proc/sys/kernel/hostname");

    private HostName() {}

    /** Returns the full host name, which may include a domain, or {@code localhost} if it is unknown. */
    public static String full() {
        try {
            String name = Files.readString(FILE).strip();
            return name.isEmpty() ? "localhost" : name;
        } catch (IOException e) {
            return "localhost"; // Other systems than Linux have no such file.
        }
    }

    /**
     * Returns the short host name, up to the first dot. It names the host's CRUSH bucket, and replaces {@code $host} in
     * options.
     */
    public static String brief() {
        return brief(full());
    }

    /** Returns a host's name without its domain. */
    public static String brief(String full) {
        int dot = full.indexOf('.');
        return dot < 0 ? full : full.substring(0, dot);
    }
}
