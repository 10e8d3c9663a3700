package io.spirula.mon.osdmap;

import io.spirula.common.admin.GatedFormat;
import io.spirula.common.config.Config;
import io.spirula.common.env.Clock;
import io.spirula.common.maps.OsdInfo;
import io.spirula.common.maps.OsdMap;
import io.spirula.common.maps.OsdMapEntry;
import io.spirula.common.maps.OsdMapFlag;
import io.spirula.common.maps.OsdState;
import io.spirula.common.maps.OsdXInfo;
import io.spirula.common.message.osd.OsdBoot;
import io.spirula.common.message.osd.OsdSuperblock;
import io.spirula.mon.failure.OsdBootChanges;
import io.spirula.mon.failure.OsdFailureSettings;
import io.spirula.mon.failure.OsdMarkPolicy;
import io.spirula.mon.log.LogService;
import io.spirula.mon.service.DaemonMetadata;
import io.spirula.mon.service.PaxosProposalQueue;
import io.spirula.mon.session.MonSession;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.IntConsumer;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Handles the requests of OSDs to be marked up. Ceph: OSDMonitor::preprocess_boot, prepare_boot. */
final class OsdBootHandler {
    /** The entry of an OSD's metadata that identifies its store, followed by its {@link OsdInfo#formerStoreUntil}. */
    static final String LAST_STORE = "last_store";

    private final OsdmapService osdmap;
    private final PaxosProposalQueue proposals;
    private final LogService log;
    private final Clock clock;
    private final Config config;
    private final IntConsumer booted;
    /**
     * The last reason for refusing each OSD's boot request. OSDs repeat the request every few seconds, and this map
     * ensures that a reason is logged only once.
     */
    private final Map<Integer, String> refused = new HashMap<>();

    /**
     * Creates the handler of the OSDs' boot requests.
     *
     * @param booted is called for each OSD that is about to be marked up
     */
    OsdBootHandler(
            OsdmapService osdmap,
            PaxosProposalQueue proposals,
            LogService log,
            Clock clock,
            Config config,
            IntConsumer booted) {
        this.osdmap = osdmap;
        this.proposals = proposals;
        this.log = log;
        this.clock = clock;
        this.config = config;
        this.booted = booted;
    }

    void boot(MonSession session, int osd, OsdBoot m) {
        OsdMap map = osdmap.pendingMapFor(osd);
        OsdMapEntry row = map.osd(osd);
        String refusal = refusal(session, osd, m, map);
        if (refusal != null) {
            if (!refusal.equals(refused.put(osd, refusal))) {
                log.warn("osd." + osd + " may not boot: " + refusal);
            }
            return;
        }
        refused.remove(osd);
        boolean sameInstance =
                row.client().equals(session.addrs()) && row.cluster().equals(m.clusterAddrs());
        // If the OSD has been marked up since the sender read the map, it has to ask again. Each address is therefore
        // up only once.
        boolean isOutdated = Integer.compareUnsigned(row.info().upFrom(), (int) m.version()) > 0;
        if (map.isUp(osd) && sameInstance || isOutdated) {
            osdmap.sendNewerMaps(session, m.superblock().currentEpoch());
            return;
        }
        if (!OsdMarkPolicy.mayMarkUp(map, osd)) {
            return;
        }
        boolean isUp = osdmap.map().isUp(osd);
        if (isUp || map.isUp(osd)) {
            // The previous process still counts as up. It is marked down first, in a separate epoch that ends the
            // interval, and the request is handled again after that.
            if (isUp && map.isUp(osd)) {
                osdmap.markDownForBoot(osd);
            }
            proposals.whenCommitted(() -> proposals.whenWriteable(() -> boot(session, osd, m)));
            return;
        }
        markUp(session, osd, m, row);
        log.info("osd." + osd + " " + session.addrs() + " boot");
        proposals.whenCommitted(
                () -> osdmap.sendNewerMaps(session, m.superblock().currentEpoch()));
    }

    private @Nullable String refusal(MonSession session, int osd, OsdBoot m, OsdMap map) {
        OsdSuperblock superblock = m.superblock();
        OsdMapEntry row = map.osd(osd);
        int newest = osdmap.map().epoch();
        if (Integer.compareUnsigned(superblock.newestMap(), newest) > 0) {
            return "it has OSD map " + superblock.newestMap() + ", and the monitors' newest is " + newest
                    + ": their store is older than the cluster, and has to be rebuilt from the OSDs' stores"
                    + " (ceph-monstore-tool rebuild)";
        } else if (!map.exists(osd)) {
            return "it does not exist";
        } else if (superblock.whoami() != osd || !superblock.clusterFsid().equals(map.fsid())) {
            return "it belongs to another cluster or number";
        } else if (session.addrs().isEmpty()) {
            return "it has no address";
        } else if ((map.flags() & OsdMapFlag.READ_ONLY_PGS) != 0
                && DaemonMetadata.refusal(m.metadata()) == null
                && DaemonMetadata.lacks(GatedFormat.READ_ONLY_PGS, m.metadata())) {
            return "it runs release 0.2, and all other OSDs have been upgraded: upgrade it, too";
        }
        boolean known = row.uuid().isZero() || row.uuid().equals(superblock.osdFsid());
        return known
                ? DaemonMetadata.refusal(m.metadata())
                : "it is " + superblock.osdFsid() + ", and the map has it as " + row.uuid()
                        + ": if its store was made anew, run 'ceph osd destroy " + osd
                        + "' as docs/operate/repair.md shows";
    }

    private void markUp(MonSession session, int osd, OsdBoot m, OsdMapEntry row) {
        OsdBootChanges how = OsdBootChanges.of(
                osdmap.pendingMapFor(osd), osd, m.bootEpoch(), clock.steadyNow(), OsdFailureSettings.of(config));
        OsdXInfo xinfo = how.xinfo()
                .withFeatures(
                        m.features() != 0 ? m.features() : session.connection().peerFeatures());
        int formerStoreUntil = formerStoreUntil(osd, row, m);
        Map<String, String> metadata = metadata(session, m);
        metadata.put(LAST_STORE, storeName(m) + formerStoreUntil);
        osdmap.boot(osd, metadata, inc -> {
            inc.putUp(osd, session.addrs(), m.clusterAddrs(), m.heartbeatBackAddrs(), m.heartbeatFrontAddrs());
            if (row.uuid().isZero()) {
                inc.putUuid(osd, m.superblock().osdFsid());
            }
            if (row.has(OsdState.DESTROYED)) { // Otherwise its new store would count as one that nobody needs.
                inc.xorState(osd, OsdState.DESTROYED);
            }
            int begin = m.superblock().mounted();
            int end = m.superblock().cleanThru();
            if (formerStoreUntil != 0 || row.info().formerStoreUntil() != 0) {
                inc.putLastCleanInterval(osd, formerStoreUntil, 0);
            } else if (begin > row.info().lastCleanBegin()
                    || begin == row.info().lastCleanBegin() && end > row.info().lastCleanEnd()) {
                inc.putLastCleanInterval(osd, begin, end);
            }
            if (how.weight() != OsdMapEntry.OUT) {
                inc.putWeight(osd, how.weight());
            }
            inc.putXinfo(osd, xinfo);
        });
        booted.accept(osd);
    }

    /** Returns the {@link OsdInfo#formerStoreUntil} of an OSD that boots. */
    private int formerStoreUntil(int osd, OsdMapEntry row, OsdBoot m) {
        int now = osdmap.map().epoch();
        String stated = m.metadata().getOrDefault(OsdBoot.STORE_EPOCH, "");
        int storeEpoch = stated.matches("[0-9]{1,9}") ? Math.min(now, Integer.parseInt(stated)) : 0;
        OsdInfo info = row.info();
        if (info.upFrom() == 0) { // The number is new, or was purged. The purged OSD itself may be returning.
            String last = osdmap.storedMetadata(osd).getOrDefault(LAST_STORE, storeName(m) + storeEpoch);
            if (info.formerStoreUntil() == 0) {
                return 0;
            }
            return last.matches(Pattern.quote(storeName(m)) + "[0-9]{1,9}")
                    ? Integer.parseInt(last.substring(storeName(m).length()))
                    : now;
        }
        if (storeEpoch >= info.upFrom()) {
            return storeEpoch;
        }
        // A replaced store that returns knows nothing of its successor's intervals.
        boolean wasDestroyed = row.uuid().isZero() || row.has(OsdState.NEW);
        return wasDestroyed && storeEpoch < info.formerStoreUntil() ? now : info.formerStoreUntil();
    }

    private static String storeName(OsdBoot m) {
        return m.superblock().osdFsid() + " " + m.metadata().getOrDefault(OsdBoot.STORE_EPOCH, "0") + " ";
    }

    private static Map<String, String> metadata(MonSession session, OsdBoot m) {
        Map<String, String> metadata = new TreeMap<>(m.metadata());
        metadata.remove(OsdBoot.STORE_EPOCH);
        metadata.put("front_addr", session.addrs().toString());
        metadata.put("back_addr", m.clusterAddrs().toString());
        metadata.put("hb_front_addr", m.heartbeatFrontAddrs().toString());
        metadata.put("hb_back_addr", m.heartbeatBackAddrs().toString());
        return metadata;
    }
}
