package io.spirula.mgr.volumes;

import static io.spirula.common.command.CommandPreconditions.refuseIf;

import io.spirula.common.auth.EntityAuth;
import io.spirula.common.command.CommandInvocation;
import io.spirula.common.maps.HealthCheck;
import io.spirula.common.mgrlink.SubvolumeLocation;
import io.spirula.common.types.EntityName;
import io.spirula.common.types.Errno;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Guards the subvolumes that have no RADOS namespace of their own. The key of such a subvolume needs the whole data
 * pool, and so reaches the files of all other tenants there.
 */
record UnisolatedSubvolumes(Map<EntityName, EntityAuth> keys) {
    private static final Pattern SUBVOLUME = Pattern.compile("path=/volumes/[^/\\s,;]+/[^/\\s,;]+/");
    private static final Pattern WHOLE_POOL = Pattern.compile("allow rw? pool=([^\\s,;]+)\\s*(?:$|[,;])");

    /**
     * Refuses to authorize a further key for a subvolume that shares the file system's default pool without a
     * namespace. Another pool may belong to the subvolume alone.
     */
    void requireNoNewLeak(CommandInvocation call, SubvolumeLocation place, String defaultPool) {
        EntityAuth known = keys.get(EntityName.client(call.string("auth_id")));
        refuseIf(
                place.namespace().isEmpty()
                        && place.pool().equals(defaultPool)
                        && (known == null || !caps(known, "mds").contains("path=" + place.path())),
                Errno.EPERM,
                "subvolume '" + call.string("sub_name") + "' has no namespace, so its key would reach all files in "
                        + place.pool() + ": authorize a clone of it instead ('ceph fs subvolume snapshot clone')");
    }

    /** Returns the warning about the keys of subvolumes that reach a whole pool. */
    Optional<HealthCheck> check() {
        List<String> lines = keys.entrySet().stream()
                .filter(key -> SUBVOLUME.matcher(caps(key.getValue(), "mds")).find())
                .flatMap(key -> WHOLE_POOL
                        .matcher(caps(key.getValue(), "osd"))
                        .results()
                        .limit(1)
                        .map(grant -> key.getKey() + " reaches all files in the pool " + grant.group(1)))
                .toList();
        return HealthCheck.warningFor(
                lines, "SUBVOLUME_NOT_ISOLATED", count -> count + " key(s) of subvolumes reach a whole data pool");
    }

    private static String caps(EntityAuth key, String service) {
        return key.caps().getOrDefault(service, "");
    }
}
