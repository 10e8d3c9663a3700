package io.spirula.tools.launch;

import static io.spirula.common.config.GlobalConf.SETGROUP;
import static io.spirula.common.config.GlobalConf.SETUSER;
import static io.spirula.common.config.GlobalConf.SETUSER_MATCH_PATH;
import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import io.spirula.common.config.Config;
import io.spirula.common.config.ConfigException;
import io.spirula.common.types.EntityType;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout;
import java.lang.foreign.MemorySegment;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;

/**
 * Applies the options {@code setuser} and {@code setgroup}, on 64-bit Linux. The C library changes the ids of all
 * threads. A gateway keeps one capability, that of binding ports below 1024.
 */
@SuppressWarnings("restricted")
final class PrivilegeDrop {
    /**
     * The byte offset of {@code pw_uid} in C's struct passwd, and of {@code gr_gid} in struct group. In struct passwd,
     * {@code pw_gid} follows it.
     */
    private static final long ID_OFFSET = 16;

    private static final long PR_SET_DUMPABLE = 4;
    private static final long PR_SET_KEEPCAPS = 8;
    private static final int CAPABILITY_VERSION = 0x20080522;
    private static final int NET_BIND_SERVICE = 1 << 10;

    private PrivilegeDrop() {}

    /**
     * Changes the user and the group, and returns whether it has done so. Must be called on the thread that starts the
     * daemon's other threads, which inherit its capabilities.
     *
     * @throws ConfigException if the user or the group is unknown, or the system refuses the change
     */
    static boolean change(Config config) {
        String user = config.get(SETUSER);
        String group = config.get(SETGROUP);
        if (user.isEmpty() && group.isEmpty()) {
            return false;
        }
        if (!System.getProperty("os.name").equals("Linux")) {
            throw new ConfigException("setuser and setgroup work only on Linux");
        }
        int current = (int) call("geteuid", JAVA_INT);
        try (Arena arena = Arena.ofConfined()) {
            int uid = user.isEmpty() ? current : id("user", "getpwnam", user, arena);
            int gid = group.isEmpty() ? groupOf(uid) : id("group", "getgrnam", group, arena);
            if (current != 0) {
                if (uid != current || gid != (int) call("getegid", JAVA_INT)) {
                    System.err.println("ignoring setuser and setgroup: this process does not run as root");
                }
                return false;
            }
            String path = config.get(SETUSER_MATCH_PATH);
            if (!path.isEmpty() && (uid != 0 && owner(path, "unix:uid") != uid || owner(path, "unix:gid") != gid)) {
                System.err.println("staying root: " + path + " does not belong to " + uid + ":" + gid);
                return false;
            }
            require("setgroups", 0L, MemorySegment.NULL);
            require("setgid", gid);
            if (uid != 0) {
                become(uid, config.name().type() == EntityType.CLIENT ? NET_BIND_SERVICE : 0, arena);
            }
            return true;
        }
    }

    private static void become(int uid, int capabilities, Arena arena) {
        MemorySegment header = arena.allocateFrom(JAVA_INT, CAPABILITY_VERSION, 0);
        MemorySegment sets = arena.allocate(JAVA_INT, 6); // Effective, permitted and inheritable, in two halves.
        require("capget", header, sets);
        int kept = sets.getAtIndex(JAVA_INT, 1) & capabilities;
        require("prctl", PR_SET_KEEPCAPS, 1L);
        require("setuid", uid);
        require("capset", header, arena.allocateFrom(JAVA_INT, kept, kept, 0, 0, 0, 0));
        require("prctl", PR_SET_KEEPCAPS, 0L);
        require("prctl", PR_SET_DUMPABLE, 1L); // Otherwise, the files in /proc/self would belong to root.
    }

    private static int id(String kind, String lookup, String name, Arena arena) {
        if (name.matches("\\d{1,10}") && Long.parseLong(name) <= Integer.MAX_VALUE) {
            return Integer.parseInt(name);
        }
        return field(call(lookup, ADDRESS, arena.allocateFrom(name)), ID_OFFSET, "there is no " + kind + " " + name);
    }

    private static int groupOf(int uid) {
        return field(
                call("getpwuid", ADDRESS, uid),
                ID_OFFSET + Integer.BYTES,
                "the user " + uid + " has no group: name one with setgroup");
    }

    private static int field(Object pointer, long offset, String ifMissing) {
        MemorySegment entry = (MemorySegment) pointer;
        if (entry.address() == 0) {
            throw new ConfigException(ifMissing);
        }
        return entry.reinterpret(offset + Integer.BYTES).get(JAVA_INT, offset);
    }

    private static int owner(String path, String attribute) {
        try {
            return (int) Files.getAttribute(Path.of(path), attribute);
        } catch (IOException e) {
            throw new ConfigException("cannot find the owner of setuser_match_path " + path, e);
        }
    }

    private static void require(String function, Object... arguments) {
        if ((int) call(function, JAVA_INT, arguments) != 0) {
            throw new ConfigException("cannot apply setuser and setgroup: the system refuses " + function);
        }
    }

    private static Object call(String function, MemoryLayout result, Object... arguments) {
        MemoryLayout[] parameters = Arrays.stream(arguments)
                .map(one -> one instanceof Integer ? JAVA_INT : one instanceof Long ? JAVA_LONG : ADDRESS)
                .toArray(MemoryLayout[]::new);
        Linker linker = Linker.nativeLinker();
        try {
            return linker.downcallHandle(
                            linker.defaultLookup().findOrThrow(function), FunctionDescriptor.of(result, parameters))
                    .invokeWithArguments(arguments);
        } catch (Throwable e) {
            throw new IllegalStateException("cannot call " + function, e);
        }
    }
}
