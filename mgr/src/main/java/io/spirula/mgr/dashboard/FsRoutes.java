package io.spirula.mgr.dashboard;

import static io.spirula.common.admin.http.CallEffect.CHANGE;
import static io.spirula.common.admin.http.CallEffect.READ;
import static io.spirula.common.command.CommandPreconditions.refuseIf;

import io.spirula.common.command.Json;
import io.spirula.common.maps.dump.FsMapJson;
import io.spirula.common.maps.fs.FsMap;
import io.spirula.common.types.Errno;
import io.spirula.mgr.dashboard.account.Role.SecurityScope;
import io.spirula.mgr.status.FsStatusCommand;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The REST endpoints for file systems. Source: dashboard/controllers/cephfs.py. */
record FsRoutes(HttpToManagerBridge manager, FsStatusCommand statusCommand) {
    void register(RouteTable routes) {
        RouteTable.Section cephfs = routes.in(SecurityScope.CEPHFS);
        cephfs.get(READ, "/api/cephfs", "Lists the file systems with their maps", c -> list());
        cephfs.get(
                READ,
                "/api/cephfs/status",
                "Returns the ranks, clients and pools of each file system, and the standby daemons",
                c -> manager.read(this::status));
        RouteParameter name = RouteParameter.required("name", RouteParameter.Type.STRING, "the name of a file system");
        cephfs.post(CHANGE, "/api/cephfs", "Creates a file system with its pools", this::create, name);
        cephfs.delete(
                CHANGE,
                "/api/cephfs/remove/{name}",
                "Deletes a file system with its pools",
                c -> manager.change(
                        c,
                        "fs volume rm",
                        "vol_name",
                        c.text("name"),
                        "yes-i-really-mean-it",
                        "--yes-i-really-mean-it"),
                name);
    }

    private @Nullable Object create(ApiCall call) {
        String name = call.text("name");
        // The command also succeeds for a file system that exists.
        boolean exists =
                map().fileSystems().values().stream().anyMatch(fs -> fs.name().equals(name));
        refuseIf(exists, Errno.EEXIST, "the file system exists already");
        return manager.change(call, "fs volume create", "name", name);
    }

    private FsMap map() {
        return manager.state().fsMap();
    }

    private List<Object> list() {
        FsMap map = map();
        return Json.list(map.fileSystems().keySet(), id -> FsMapJson.of(map, id));
    }

    private Json status() {
        FsMap map = map();
        List<Object> all = Json.list(map.fileSystems().values(), fs -> statusCommand.json(fs.name()));
        List<Object> standbys = Json.list(map.standbys().values(), s -> s.info().name());
        return Json.object().put("filesystems", all).put("standbys", standbys);
    }
}
