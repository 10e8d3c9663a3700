package io.spirula.mgr.dashboard;

import io.spirula.common.command.Json;
import io.spirula.common.control.FsMapJson;
import io.spirula.common.maps.fs.FsMap;
import io.spirula.mgr.dashboard.account.Role.SecurityScope;
import io.spirula.mgr.status.FsStatusCommand;
import java.util.List;

/** The REST endpoints for file systems. Source: dashboard/controllers/cephfs.py. */
record FsRoutes(HttpToManagerBridge manager, FsStatusCommand statusCommand) {
    void register(RouteTable routes) {
        RouteTable.Section cephfs = routes.in(SecurityScope.CEPHFS);
        cephfs.get("/api/cephfs", "Lists the file systems with their maps", c -> list());
        cephfs.get(
                "/api/cephfs/status",
                "Returns the ranks, clients and pools of each file system, and the standby daemons",
                c -> manager.read(this::status));
        RouteParameter name = RouteParameter.required("name", RouteParameter.Type.STRING, "the name of a file system");
        cephfs.post(
                "/api/cephfs",
                "Creates a file system with its pools",
                c -> manager.change(c, "fs volume create", "name", c.text("name")),
                name);
        cephfs.delete(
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
