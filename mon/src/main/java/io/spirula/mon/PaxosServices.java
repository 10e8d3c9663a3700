package io.spirula.mon;

import io.spirula.mon.auth.AuthService;
import io.spirula.mon.config.ConfigKeyService;
import io.spirula.mon.config.ConfigService;
import io.spirula.mon.log.LogService;
import io.spirula.mon.mdsmap.MdsmapService;
import io.spirula.mon.mgrmap.MgrmapService;
import io.spirula.mon.monmap.MonmapService;
import io.spirula.mon.osdmap.OsdmapService;

/**
 * The services whose data the monitors replicate and serve to clients. Only the classes that route requests to all of
 * them take this record. A handler takes the services that it uses.
 */
public record PaxosServices(
        MonmapService monmap,
        OsdmapService osdmap,
        MdsmapService mdsmap,
        MgrmapService mgrmap,
        AuthService auth,
        ConfigService options,
        ConfigKeyService configKeys,
        LogService log) {}
