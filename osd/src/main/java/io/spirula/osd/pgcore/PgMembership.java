package io.spirula.osd.pgcore;

import io.spirula.common.encoding.MalformedInput;
import io.spirula.common.maps.PgSplitMerge;
import io.spirula.common.maps.pool.PgPool;
import io.spirula.common.message.Message;
import io.spirula.common.pg.PgHistory;
import io.spirula.common.pg.PgMissing;
import io.spirula.common.pg.PgShard;
import io.spirula.common.types.EVersion;
import io.spirula.common.types.ObjectId;
import io.spirula.common.types.PgId;
import io.spirula.common.types.ShardPgId;
import io.spirula.osd.peering.PeeringState;
import io.spirula.osd.peering.PgOsdMapView;
import io.spirula.osd.peering.PgPeering;
import io.spirula.osd.peering.PgPeeringView;
import io.spirula.osd.pglog.PgLog;
import org.jspecify.annotations.Nullable;

/**
 * This OSD's membership in a PG: the PG's id, its other members, its peering state and its current interval. The parts
 * of a PG do not see the subclass that wires them together.
 */
public abstract class PgMembership {

    private final ShardPgId id;
    private final PgPeering peering;
    private final PgPeeringView members;
    private final OsdServices osd;
    private boolean serving;
    private boolean readOnly;

    protected PgMembership(ShardPgId id, PgPeering peering, OsdServices osd) {
        this.id = id;
        this.peering = peering;
        this.osd = osd;
        members = peering.members();
    }

    public PgLog log() {
        return members.log();
    }

    public ShardPgId id() {
        return id;
    }

    public PgShard self() {
        return members.self();
    }

    public PgPeeringView members() {
        return members;
    }

    public PeeringState state() {
        return peering.state();
    }

    /** Returns the PG's PG_STATE_* bits. */
    public long stateBits() {
        return peering.report().stateBits();
    }

    /** Returns the PG's view of the newest OSD map, with its up and acting sets. */
    public PgOsdMapView map() {
        return peering.map();
    }

    /** Returns the PG's pool in the newest OSD map, or null if it has been deleted. */
    public @Nullable PgPool pool() {
        return osd.map().pool(id.pg().pool());
    }

    public boolean isPrimary() {
        return peering.map().primary().equals(self());
    }

    /** Returns whether the PG accepts client operations. They may still have to wait for the read lease. */
    public boolean isServing() {
        return serving;
    }

    protected void serving(boolean now) {
        serving = now;
    }

    /** Returns whether the PG executes client operations now: it is serving and holds a valid read lease. */
    public boolean isActive() {
        return serving && peering.isReadable();
    }

    /** Returns whether the PG has peered with fewer than min_size members, and accepts only reads. */
    public boolean isReadOnly() {
        return readOnly;
    }

    protected void readOnly(boolean now) {
        readOnly = now;
    }

    /** Returns whether the PG executes reads now: it is active or read-only, and holds a valid read lease. */
    public boolean isReadable() {
        return (serving || readOnly) && peering.isReadable();
    }

    // The interval

    /** Returns the first epoch of the current interval. Ceph: same_interval_since. */
    public int interval() {
        return members.info().history().sameIntervalSince();
    }

    /** Returns whether a message sent in {@code epoch} belongs to the PG's current interval. */
    public boolean isOfThisInterval(int epoch) {
        return Integer.compareUnsigned(epoch, interval()) >= 0;
    }

    /**
     * Returns whether a request sent in {@code epoch} is still valid: neither the primary has changed nor the PG has
     * split since.
     */
    public boolean mayServe(int epoch) {
        PgHistory history = members.info().history();
        return Integer.compareUnsigned(epoch, history.samePrimarySince()) >= 0
                && Integer.compareUnsigned(epoch, history.lastEpochSplit())
                        >= 0; // clients send again what they sent before a split
    }

    // Objects and versions

    public EVersion lastUpdate() {
        return members.info().lastUpdate();
    }

    public long lastUserVersion() {
        return members.info().lastUserVersion();
    }

    public EVersion nextVersion() {
        return members.nextVersion();
    }

    /** Returns whether the object is missing and no OSD that is up has it. */
    public boolean isUnfound(ObjectId object) {
        PgMissing.Item item = members.missing().find(object);
        return item != null && !members.unfound().isRecoverable(object, item.need());
    }

    /**
     * Checks that an object named in a peer's message belongs to this PG.
     *
     * @throws MalformedInput if it belongs to another PG
     */
    public void requireOwn(ObjectId object) {
        PgId own = id.pg();
        if (object.pool() != own.pool() || PgSplitMerge.parent(object.hash(), map().pgNum()) != own.seed()) {
            throw new MalformedInput("object " + object + " is not in placement group " + own);
        }
    }

    // The peers

    /** Returns the epoch of the OSD's newest map. */
    public int epoch() {
        return osd.map().epoch();
    }

    public void send(PgShard to, Message message) {
        osd.sendToOsd(to.osd(), message);
    }

    /** Writes an error to the cluster log, prefixed with the PG id. */
    public void logError(String text) {
        osd.clusterLog().error(id + " " + text);
    }

    /** Sends the PG's info to the other members. */
    public void shareInfo() {
        members.others().forEach(other -> send(other, members.infoFor(other)));
    }

    @Override
    public String toString() {
        return "pg " + id;
    }

    /** Returns the number of shards among which an object's data is divided; 1 in a replicated pool. */
    public int dataShards() {
        PgPool pool = pool();
        return pool == null ? 1 : osd.map().dataShards(pool);
    }
}
