package io.spirula.mon.osdmap;

import io.spirula.common.config.Config;
import io.spirula.common.env.Clock;
import io.spirula.common.maps.OsdMap;
import io.spirula.common.maps.OsdState;
import io.spirula.common.maps.UpActing;
import io.spirula.common.maps.lookup.OsdIdParser;
import io.spirula.common.maps.lookup.PoolLookup;
import io.spirula.common.maps.pool.PgMergeMeta;
import io.spirula.common.maps.pool.PgPool;
import io.spirula.common.message.Message;
import io.spirula.common.message.osd.OsdAlive;
import io.spirula.common.message.osd.OsdBeacon;
import io.spirula.common.message.osd.OsdBoot;
import io.spirula.common.message.osd.OsdFailure;
import io.spirula.common.message.osd.OsdFull;
import io.spirula.common.message.osd.OsdMarkMeDead;
import io.spirula.common.message.osd.OsdMarkMeDown;
import io.spirula.common.message.osd.OsdPgCreated;
import io.spirula.common.message.osd.OsdPgReadyToMerge;
import io.spirula.common.message.osd.OsdPgTemp;
import io.spirula.common.types.PgId;
import io.spirula.mon.failure.UnreachableOsds;
import io.spirula.mon.log.LogService;
import io.spirula.mon.service.PaxosProposalQueue;
import io.spirula.mon.session.MonSession;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Handles the messages of OSDs to the monitors: boot, beacons, failure reports, and requests to change the OSD map.
 * Ceph: OSDMonitor's prepare_alive, prepare_pgtemp and so on.
 */
public final class OsdMessageHandler {
    private final OsdmapService osdmap;
    private final PaxosProposalQueue proposals;
    private final OsdBootHandler boots;
    private final OsdFailureHandler failures;

    /** Each OSD's last up_thru request that found the queue full. OSDs do not repeat these, and their PGs wait. */
    private final Map<Integer, DeferredRequest> overflow = new TreeMap<>();

    private record DeferredRequest(MonSession session, Runnable work) {}

    public OsdMessageHandler(
            OsdmapService osdmap, PaxosProposalQueue proposals, LogService log, Clock clock, Config config) {
        this.osdmap = osdmap;
        this.proposals = proposals;
        failures = new OsdFailureHandler(osdmap, proposals, log, clock, config);
        boots = new OsdBootHandler(osdmap, proposals, log, clock, config, failures::booted);
    }

    /** Returns what the OSDs have reported about ports that cannot be reached. */
    public UnreachableOsds unreachable() {
        return failures.unreachable;
    }

    /** Discards all failure reports and beacon times of the OSDs. Called when this monitor becomes the leader. */
    public void begin() {
        overflow.clear();
        failures.begin();
    }

    /**
     * Marks OSDs out that have been down too long, and marks OSDs down that have not sent a beacon for too long. Must
     * be called while Paxos is writeable.
     */
    public void tick() {
        overflow.values().forEach(request -> request.work.run());
        overflow.clear();
        failures.tick();
    }

    /**
     * Handles a message if it is one that OSDs send to the monitors. Returns false otherwise.
     *
     * @param deny called if the sender is not an OSD or lacks the caps
     */
    public boolean dispatch(MonSession session, Message message, Runnable deny) {
        int osd = OsdIdParser.of(session.name());
        Runnable handler = handler(session, osd, message);
        if (handler == null) {
            session.finished();
            return false;
        }
        if (osd < 0 || !session.caps().allows("osd", "rwx")) {
            deny.run();
            return true;
        }
        Runnable request = () -> {
            handler.run();
            proposals.whenCommitted(session::finished);
        };
        if (!proposals.whenWriteable(request)) {
            if (message instanceof OsdAlive) {
                DeferredRequest replaced = overflow.put(osd, new DeferredRequest(session, request));
                if (replaced != null) {
                    replaced.session.finished();
                }
            } else {
                session.finished();
            }
        }
        return true;
    }

    /**
     * Returns the task that handles a message from an OSD, or null if this class does not handle that type of message.
     */
    private @Nullable Runnable handler(MonSession session, int osd, Message message) {
        return switch (message) {
            case OsdBoot m -> () -> boots.boot(session, osd, m);
            case OsdAlive m -> () -> alive(session, osd, m);
            case OsdBeacon m -> () -> failures.beacon(session, osd, m);
            case OsdFailure m -> () -> failures.failure(session, osd, m);
            case OsdMarkMeDown m -> () -> failures.markMeDown(session, osd, m);
            case OsdMarkMeDead m -> () -> failures.markMeDead(osd, m);
            case OsdPgTemp m -> () -> pgTemp(session, osd, m);
            case OsdFull m -> () -> full(session, osd, m);
            case OsdPgCreated m -> () -> created(session, osd, m);
            case OsdPgReadyToMerge m -> () -> merge(session, osd, m);
            default -> null;
        };
    }

    private void alive(MonSession session, int osd, OsdAlive m) {
        if (!osdmap.isUpInstance(session, osd)) {
            return;
        }
        if (osdmap.pendingUpThru(osd) < m.want()) {
            int epoch = Math.max((int) m.version(), m.want());
            osdmap.setUpThru(osd, Math.min(epoch, osdmap.map().epoch() + 1));
            proposals.whenCommitted(() -> osdmap.sendNewerMaps(session, (int) m.version()));
        } else {
            osdmap.sendNewerMaps(session, (int) m.version());
        }
    }

    private void created(MonSession session, int osd, OsdPgCreated m) {
        if (osdmap.isUpInstance(session, osd)) {
            osdmap.created(m.pg());
            osdmap.tick();
        }
    }

    private void pgTemp(MonSession session, int osd, OsdPgTemp m) {
        if (!osdmap.isUpInstance(session, osd)) {
            return;
        }
        OsdMap pending = osdmap.pendingMapFor(osd);
        boolean changed = false;
        for (Map.Entry<PgId, List<Integer>> e : m.pgTemp().entrySet()) {
            PgId pg = e.getKey();
            if (PoolLookup.containsPg(pending, pg)
                    && PoolLookup.containsPg(osdmap.map(), pg)
                    && e.getValue().stream().allMatch(o -> o == UpActing.NONE || pending.exists(o))
                    && (m.forced() || isPgTempChange(osd, pg, e.getValue()))) {
                osdmap.setPgTemp(pg, e.getValue());
                if (pending.primaryTemp().containsKey(pg)) {
                    osdmap.change(inc -> inc.putPrimaryTemp(pg, -1));
                }
                changed = true;
            }
        }
        if (changed) {
            // As in Ceph, the request proves that the OSD was alive, so its up_thru is raised, too.
            osdmap.setUpThru(osd, Math.max(m.epoch(), osdmap.pendingUpThru(osd)));
            proposals.whenCommitted(() -> osdmap.sendNewerMaps(session, m.epoch()));
        } else {
            osdmap.sendNewerMaps(session, m.epoch());
        }
    }

    /**
     * Returns whether an OSD's pg_temp request must be applied. It must come from the PG's current primary, and must
     * differ from the committed OSD map. This keeps a former primary or a delayed duplicate from undoing a newer
     * request. An acting set whose OSDs are all down would be removed at once. Ceph: OSDMonitor::preprocess_pgtemp.
     */
    private boolean isPgTempChange(int osd, PgId pg, List<Integer> acting) {
        OsdMap map = osdmap.map();
        return map.pgToUpActing(pg).actingPrimary() == osd
                && (acting.isEmpty() || acting.stream().anyMatch(map::isUp))
                && (!map.pgTemp().getOrDefault(pg, List.of()).equals(acting)
                        || map.primaryTemp().containsKey(pg));
    }

    private void full(MonSession session, int osd, OsdFull m) {
        int mask = OsdState.FULL | OsdState.BACKFILLFULL | OsdState.NEARFULL;
        OsdMap map = osdmap.pendingMapFor(osd);
        int flipped = (map.osd(osd).state() ^ m.state()) & mask;
        if (osdmap.isUpInstance(session, osd) && flipped != 0) {
            osdmap.change(inc -> inc.xorState(osd, flipped));
        }
        osdmap.sendNewerMaps(session, m.epoch());
    }

    /**
     * Decreases a pool's pg_num by one if the primary reports that both placement groups are ready to merge. Cancels
     * the merge if they cannot get ready. Ceph: OSDMonitor::prepare_pg_ready_to_merge.
     */
    private void merge(MonSession session, int osd, OsdPgReadyToMerge m) {
        if (!osdmap.isUpInstance(session, osd)) {
            return; // The reported versions may be outdated, and the new primary sends its own report.
        }
        long id = m.pg().pool();
        PgPool pool = osdmap.pendingMapForPeering().pool(id);
        if (pool == null || pool.pgNum() != m.pg().seed() + 1 || pool.pgNumPending() > m.pg().seed()) {
            return;
        }
        int epoch = osdmap.map().epoch() + 1;
        PgPool.Builder b = pool.toBuilder().lastForceOpResendPrenautilus(epoch);
        if (m.ready()) {
            b.pgNum(pool.pgNum() - 1)
                    .lastPgMergeMeta(new PgMergeMeta(
                            m.pg(),
                            epoch,
                            m.lastEpochStarted(),
                            m.lastEpochClean(),
                            m.sourceVersion(),
                            m.targetVersion()))
                    .lastChange(epoch);
        } else {
            b.pgNumPending(pool.pgNum());
        }
        osdmap.change(inc -> inc.putPool(id, b.build()));
    }
}
