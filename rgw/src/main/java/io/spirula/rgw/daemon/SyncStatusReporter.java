package io.spirula.rgw.daemon;

import io.spirula.common.env.Reactor;
import io.spirula.common.json.JsonFormatter;
import io.spirula.common.message.mgr.MgrOpen;
import io.spirula.librados.Rados;
import io.spirula.librados.RadosInternals;
import io.spirula.rgw.admin.SyncStatusDocument;
import io.spirula.rgw.sync.MultisiteAgent;
import io.spirula.rgw.zone.RealmMembership;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;

/**
 * Reports the status of the replication to the manager, which shows it in its API. A gateway without a realm reports
 * nothing.
 *
 * @param metadata describes the gateway, with the names that Ceph's rgw_rados.cc uses
 */
record SyncStatusReporter(Reactor reactor, Rados rados, MultisiteAgent site, Map<String, String> metadata) {
    private static final Duration INTERVAL = Duration.ofSeconds(2);

    /** Reports until the reactor is closed. */
    void start() {
        reactor.schedule(INTERVAL, this::start);
        RealmMembership membership = site.membership();
        if (!membership.isInRealm()) {
            return;
        }
        Map<String, String> all = new TreeMap<>(metadata);
        all.put("realm_id", membership.period().realmId());
        all.put("realm_name", membership.period().realmName());
        all.put("zonegroup_id", membership.group().id());
        all.put("zonegroup_name", membership.group().name());
        all.put("zone_id", membership.self().id());
        all.put("zone_name", membership.period().nameOf(membership.self().id()));
        String status = SyncStatusDocument.write(JsonFormatter.compact(), membership, site.status())
                .toString();
        RadosInternals.reportService(rados, "rgw", new MgrOpen.Service(all, Map.of("sync_status", status)));
    }
}
