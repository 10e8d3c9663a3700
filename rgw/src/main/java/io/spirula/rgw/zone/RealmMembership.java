package io.spirula.rgw.zone;

import java.util.List;

/**
 * This zone's identity and the current period of its realm.
 *
 * @param period {@link Period#DEFAULT} if there is no realm
 */
public record RealmMembership(Period period, ZoneIdentity self) {
    public static final RealmMembership NONE = new RealmMembership(Period.DEFAULT, ZoneIdentity.DEFAULT);

    /** The id of this zone, and the key of a system user with which it calls other zones. */
    public record ZoneIdentity(String id, String accessKey, String secretKey) {
        public static final ZoneIdentity DEFAULT = new ZoneIdentity("default", "", "");
    }

    /** Returns whether this zone belongs to a realm, or did until it was removed from the period. */
    public boolean isInRealm() {
        return !period.realmId().isEmpty() && !period.master().isEmpty() && !self.id.equals(ZoneIdentity.DEFAULT.id);
    }

    /** Returns whether this cluster has pulled a realm, and is no zone of it yet. */
    public boolean isJoining() {
        return !isInRealm() && !period.realmId().isEmpty() && !period.master().isEmpty();
    }

    /** Returns whether this zone commits metadata itself: it is the master zone, or is in no realm. */
    public boolean isMaster() {
        return !isInRealm() || period.master().equals(self.id);
    }

    /**
     * Returns an identifier of the current pairing of this zone with its master zone. It changes when another zone
     * becomes the master, and when this cluster rejoins the realm as a new zone.
     */
    public String term() {
        return period.id() + " " + self.id;
    }

    /** Returns the zone group of this zone, or {@link Period.ZoneGroup#NONE} if it is not in the period. */
    public Period.ZoneGroup group() {
        return period.groupOf(self.id);
    }

    /** Returns the other zones of this zone's zone group. */
    public List<Period.Zone> neighbours() {
        return peers().stream().filter(group().zones()::contains).toList();
    }

    /** Returns the other zones of the realm. */
    public List<Period.Zone> peers() {
        return !isInRealm() || period.zone(self.id) == null
                ? List.of()
                : period.zones().stream()
                        .filter(zone -> !zone.id().equals(self.id))
                        .toList();
    }
}
