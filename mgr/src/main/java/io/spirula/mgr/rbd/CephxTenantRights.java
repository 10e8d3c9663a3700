package io.spirula.mgr.rbd;

import static java.util.Objects.requireNonNull;

import io.spirula.common.auth.caps.OsdCaps;
import io.spirula.common.maps.OsdMap;
import io.spirula.common.maps.pool.PgPool;
import io.spirula.common.mgrlink.MonitorStateSnapshot;
import io.spirula.librados.IoCtx;
import io.spirula.mgr.cluster.ClusterView;
import io.spirula.rbd.internal.TenantRights;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Derives the rights of a namespace's tenants from the caps of all present and former keys. The sender of a command is
 * not enough: any writer of the namespace can change a header afterwards, or store a task.
 */
record CephxTenantRights(ClusterView cluster) implements TenantRights {
    private static final OsdCaps.RequiredPermissions READ_WRITE =
            new OsdCaps.RequiredPermissions(true, true, List.of());

    @Override
    public boolean mayUse(IoCtx headers, IoCtx data) {
        OsdCaps.TargetObject from = anyObject(headers);
        OsdCaps.TargetObject to = anyObject(data);
        if (from == null || to == null) {
            return false;
        }
        var namespace = new OsdCaps.NamespaceAndPrefix(from.namespace(), "");
        MonitorStateSnapshot state = cluster.state();
        return MonitorStateSnapshot.presentAndRevokedOsdCaps(state.keys(), state.store())
                .map(OsdCaps::fromAnyAddress)
                .filter(caps -> caps.imageScopes(from.pool(), from.applications()).stream()
                        .anyMatch(namespace::overlaps))
                .allMatch(caps -> caps.allows(to, READ_WRITE));
    }

    /** Returns an object that only caps without an object prefix cover, or null if the pool has been deleted. */
    private OsdCaps.@Nullable TargetObject anyObject(IoCtx io) {
        OsdMap map = cluster.osdMap();
        PgPool pool = map.pool(io.poolId());
        return pool == null
                ? null
                : new OsdCaps.TargetObject(
                        requireNonNull(map.poolName(io.poolId())),
                        io.namespace().utf8(),
                        pool.applications(),
                        "");
    }
}
