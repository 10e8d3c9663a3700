package io.spirula.common.mgrlink;

import io.spirula.common.auth.EntityAuth;
import io.spirula.common.types.EntityName;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A client through which a module of the manager works. The monitors create its key when it is first needed. */
public enum ModuleClient {
    RBD("rbd-task"),
    VOLUMES("fs-volumes");

    private final String id;

    ModuleClient(String id) {
        this.id = id;
    }

    /** Returns whether a name, such as {@code client.rbd-task}, is reserved for a module. */
    public static boolean isReserved(String name) {
        return Stream.of(values()).anyMatch(client -> client.entity().toString().equals(name));
    }

    public EntityName entity() {
        return EntityName.client(id);
    }

    /** Returns the capabilities of a new key, by service. */
    public Map<String, String> caps() {
        return switch (this) {
            case RBD -> Map.of("mon", "profile rbd", "osd", "profile rbd");
            case VOLUMES -> Map.of("mon", "allow r", "mds", "allow *", "osd", "allow rw tag cephfs data=*");
        };
    }

    /**
     * Returns whether a key is missing, or is from a version that needed fewer services. Other capabilities are an
     * operator's.
     */
    public boolean needsNewKey(@Nullable EntityAuth known) {
        return known == null
                || known.caps().size() < caps().size()
                        && caps().entrySet().containsAll(known.caps().entrySet());
    }
}
