package io.spirula.rgw.admin;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.format.Formatter;
import io.spirula.rgw.checksum.ChecksumAlgorithm;
import io.spirula.rgw.storage.Quota;
import io.spirula.rgw.store.StorageClassPlacement;
import io.spirula.rgw.store.rados.GatewayPools;
import io.spirula.rgw.zone.Period;
import io.spirula.rgw.zone.RealmMembership;
import io.spirula.rgw.zone.SyncPolicy;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/** Writes the documents of zones, zone groups and periods in the form of Ceph's rgw_zone.cc. */
public final class ZoneDocument {
    public static final String PLACEMENT = "default-placement";
    static final String GROUP_ID = "default";

    private static final String STANDARD = "STANDARD";

    private ZoneDocument() {}

    /** Writes the zone with its pools. */
    public static void zone(
            Formatter out, StorageClassPlacement placement, Period period, RealmMembership.ZoneIdentity self) {
        out.openObject("zone").put("id", self.id()).put("name", period.nameOf(self.id()));
        for (String pool : new String[] {
            "domain_root",
            "control_pool",
            "gc_pool",
            "lc_pool",
            "log_pool",
            "intent_log_pool",
            "usage_log_pool",
            "roles_pool",
            "reshard_pool",
            "user_keys_pool",
            "user_email_pool",
            "user_swift_pool",
            "user_uid_pool",
            "otp_pool"
        }) {
            out.put(pool, GatewayPools.META);
        }
        out.openObject("system_key")
                .put("access_key", self.accessKey())
                .put("secret_key", self.secretKey())
                .close();
        placementPools(out, placement);
        out.put("realm_id", period.realmId())
                .put("notif_pool", GatewayPools.META)
                .close();
    }

    /** Writes the list of a zone's placement targets, which has one. */
    public static void placementPools(Formatter out, StorageClassPlacement placement) {
        placementPool(out.openArray("placement_pools").openObject("entry").put("key", PLACEMENT), placement);
        out.close().close();
    }

    public static void placementPool(Formatter out, StorageClassPlacement placement) {
        out.openObject("val").put("index_pool", GatewayPools.INDEX).openObject("storage_classes");
        pools(placement)
                .forEach((name, pool) ->
                        out.openObject(name).put("data_pool", pool).close());
        out.close()
                .put("data_extra_pool", Objects.requireNonNullElse(placement.defaultPool(), GatewayPools.DATA))
                .put("index_type", 0)
                .close();
    }

    /** Writes a zone group's placement target. */
    public static void placementTarget(Formatter out, String name, StorageClassPlacement placement) {
        empty(out.openObject(name).put("name", PLACEMENT), "tags");
        texts(out, "storage_classes", List.copyOf(pools(placement).keySet()));
        out.close();
    }

    /** Writes one of a period's zone groups. */
    public static void group(Formatter out, StorageClassPlacement placement, Period period, Period.ZoneGroup group) {
        out.openObject("zonegroup")
                .put("id", group.id())
                .put("name", group.name())
                .put("api_name", group.apiName())
                .put("is_master", Boolean.toString(group.id().equals(period.masterGroupId())));
        texts(out, "endpoints", group.endpoints());
        empty(out, "hostnames", "hostnames_s3website");
        out.put("master_zone", group.master()).openArray("zones");
        for (Period.Zone zone : group.zones()) {
            out.openObject("zone").put("id", zone.id()).put("name", zone.name());
            texts(out, "endpoints", zone.endpoints());
            out.put("log_meta", "false")
                    .put("log_data", Boolean.toString(group.zones().size() > 1))
                    .put("bucket_index_max_shards", 0)
                    .put("read_only", Boolean.toString(zone.readOnly()))
                    .put("tier_type", "")
                    .put("sync_from_all", Boolean.toString(zone.syncFromAll()));
            texts(out, "sync_from", zone.syncFrom());
            out.put("redirect_zone", "").close();
        }
        out.close().openArray("placement_targets");
        if (!group.zones().isEmpty()) {
            placementTarget(out, "target", placement);
        }
        out.close()
                .put("default_placement", group.zones().isEmpty() ? "" : PLACEMENT)
                .put("realm_id", period.realmId());
        policy(out, group.policy(), period);
        out.close();
    }

    public static void realm(Formatter out, Period period) {
        out.openObject("realm")
                .put("id", period.realmId())
                .put("name", period.realmName())
                .put("current_period", period.id())
                .put("epoch", period.ancestors().size() + 1)
                .close();
    }

    /**
     * Writes a period.
     *
     * @param isDraft whether to write it as Ceph's staging period, which always follows the current one
     * @param global the gateway's global settings
     */
    public static void period(Formatter out, Period period, boolean isDraft, Map<String, String> global) {
        List<String> before = period.ancestors();
        out.openObject("period")
                .put("id", isDraft ? period.realmId() + ":staging" : period.id())
                .put("epoch", period.epoch())
                .put("predecessor_uuid", isDraft ? period.id() : before.isEmpty() ? "" : before.getLast());
        empty(out, "sync_status");
        out.openObject("period_map").put("id", period.id()).openArray("zonegroups");
        period.groups().forEach(group -> group(out, StorageClassPlacement.of(global), period, group));
        out.close().objects("short_zone_ids", "entry", period.zones(), zone -> {
            long shortId = new Decoder(ChecksumAlgorithm.MD5.of(Bytes.of(zone.id()))).u32();
            out.put("key", zone.id()).put("val", Math.max(1, shortId));
        });
        out.close().put("master_zonegroup", period.masterGroupId()).put("master_zone", period.master());
        out.openObject("period_config");
        new UserDocument(out).quota("bucket_quota", Quota.of(global.get(Quota.OF_BUCKET)));
        new UserDocument(out).quota("user_quota", Quota.of(global.get(Quota.OF_USER)));
        out.close()
                .put("realm_id", period.realmId())
                .put("realm_name", period.realmName())
                .put("realm_epoch", before.size() + (isDraft ? 2 : 1))
                .close();
    }

    /** Writes a sync policy with the names that its zones have in a period. */
    public static void policy(Formatter out, SyncPolicy policy, Period period) {
        out.openObject("sync_policy").openArray("groups");
        policy.groups().forEach(group -> policyGroup(out, "group", group, period));
        out.close().close();
    }

    public static void policyGroup(Formatter out, String name, SyncPolicy.Group group, Period period) {
        out.openObject(name).put("id", group.id()).openObject("data_flow");
        for (boolean symmetrical : new boolean[] {true, false}) {
            List<SyncPolicy.Flow> flows = group.flows().stream()
                    .filter(flow -> flow.symmetrical() == symmetrical)
                    .toList();
            if (!flows.isEmpty()) {
                out.objects(
                        symmetrical ? "symmetrical" : "directional", "flow", flows, flow -> flow(out, flow, period));
            }
        }
        out.close().objects("pipes", "pipe", group.pipes(), pipe -> {
            out.put("id", pipe.id()).openObject("source").put("bucket", pipe.bucket());
            texts(out, "zones", names(pipe.sources(), period));
            out.close().openObject("dest").put("bucket", pipe.destBucket());
            texts(out, "zones", names(pipe.destinations(), period));
            pipeParameters(out.close(), pipe);
        });
        out.put("status", group.status().name().toLowerCase(Locale.ROOT)).close();
    }

    public static void pipeParameters(Formatter out, SyncPolicy.Pipe pipe) {
        out.openObject("params").openObject("source").openObject("filter");
        if (!pipe.prefix().isEmpty()) {
            out.put("prefix", pipe.prefix());
        }
        empty(out, "tags");
        out.close().close().openObject("dest").close();
        out.put("priority", pipe.priority())
                .put("mode", "system")
                .put("user", "")
                .close();
    }

    private static void flow(Formatter out, SyncPolicy.Flow flow, Period period) {
        if (flow.symmetrical()) {
            texts(out.put("id", flow.id()), "zones", names(flow.zones(), period));
        } else {
            out.put("source_zone", period.nameOf(flow.zones().getFirst()))
                    .put("dest_zone", period.nameOf(flow.zones().getLast()));
        }
    }

    private static List<String> names(List<String> zones, Period period) {
        return zones.stream().map(period::nameOf).sorted().toList();
    }

    private static void texts(Formatter out, String name, List<String> texts) {
        out.array(name, () -> texts.forEach(text -> out.put("entry", text)));
    }

    private static Map<String, String> pools(StorageClassPlacement placement) {
        Map<String, String> pools = new TreeMap<>(placement.pools());
        pools.putIfAbsent(STANDARD, GatewayPools.ofPlace(placement.place(STANDARD)));
        return pools;
    }

    private static void empty(Formatter out, String... arrays) {
        for (String name : arrays) {
            out.openArray(name).close();
        }
    }
}
