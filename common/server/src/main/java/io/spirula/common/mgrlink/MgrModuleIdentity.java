package io.spirula.common.mgrlink;

import io.spirula.common.auth.EntityAuth;
import io.spirula.common.types.EntityName;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The client identities with which manager modules access rbd images and CephFS. The monitors create each key on first
 * use.
 */
public enum MgrModuleIdentity {
    RBD("rbd-task"),
    VOLUMES("fs-volumes");

    private final String id;

    MgrModuleIdentity(String id) {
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
     * Returns whether the cephx key of a manager module's client must be created or updated. That is the case if the
     * key is missing, or if it lacks the caps for some services, as a key from an older version does. A key with any
     * other caps was edited by an operator and is kept.
     */
    public boolean needsNewKey(@Nullable EntityAuth known) {
        return known == null
                || known.caps().size() < caps().size()
                        && caps().entrySet().containsAll(known.caps().entrySet());
    }
}
