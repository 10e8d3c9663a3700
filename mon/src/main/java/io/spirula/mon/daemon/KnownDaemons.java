package io.spirula.mon.daemon;

import io.spirula.common.admin.ReportedCephVersion;
import io.spirula.common.maps.OsdMap;
import io.spirula.common.maps.lookup.OsdIdParser;
import io.spirula.common.types.EntityName;
import io.spirula.common.types.EntityType;
import io.spirula.mon.auth.AuthService;
import io.spirula.mon.mdsmap.MdsmapService;
import io.spirula.mon.mgrmap.ManagerReportCache;
import io.spirula.mon.monmap.MonmapService;
import io.spirula.mon.osdmap.OsdmapService;
import java.util.LinkedHashMap;
import java.util.Map;

/** Finds the cluster's daemons in its maps and keys, for health checks. */
record KnownDaemons(
        MonmapService monmap,
        OsdmapService osdmap,
        MdsmapService mdsmap,
        AuthService auth,
        ManagerReportCache reports) {
    /** Returns whether the cluster has a key or an OSD of this name. */
    boolean exists(EntityName entity) {
        OsdMap osds = osdmap.map();
        return auth.entities().containsKey(entity)
                || entity.type() == EntityType.OSD
                        && entity.id().matches("0|[1-9][0-9]{0,8}")
                        && osds.isUp(Integer.parseInt(entity.id()));
    }

    /** Returns the metadata of the monitors and of the running OSDs and metadata servers, by the daemons' names. */
    Map<String, Map<String, String>> metadata() {
        Map<String, Map<String, String>> all = new LinkedHashMap<>();
        monmap.map().ranks().forEach(mon -> all.put("mon." + mon, monmap.metadata(mon)));
        OsdMap osds = osdmap.map();
        OsdIdParser.existing(osds, osds::isUp).forEach(osd -> all.put("osd." + osd, osdmap.metadata(osd)));
        mdsmap.map().daemons().forEach((gid, mds) -> all.put("mds." + mds.name(), mdsmap.metadata(gid)));
        reports.latest()
                .serviceMap()
                .gatewayVersions()
                .forEach((gateway, version) ->
                        all.put(gateway, Map.of(ReportedCephVersion.SPIRULA_VERSION_KEY, version)));
        return all;
    }
}
