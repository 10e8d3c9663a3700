package io.spirula.rgw.sync.replica;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Codec;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.rgw.storage.ObjectVersion;
import io.spirula.rgw.store.CellAddress;
import io.spirula.rgw.store.TableSection;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * The replication state of one object version in a zone: the version itself, or its tombstone.
 *
 * @param id the version's id. All versions "null" of a key are one item.
 * @param order the version's sort key
 * @param locked the timestamps of the edits that have set an Object Lock: see {@link MetadataEditTimestamps#locked}
 * @param version the version; null if it was removed
 */
public record ReplicatedVersionState(
        Bytes key,
        String id,
        String order,
        String locked,
        @Nullable ObjectVersion version) {
    public static final Codec<ReplicatedVersionState> CODEC =
            Codec.of(ReplicatedVersionState::encode, ReplicatedVersionState::decode);

    static final String NULL = "null";

    public static ReplicatedVersionState of(Bytes key, ObjectVersion version) {
        return new ReplicatedVersionState(
                key, version.id(), version.order(), MetadataEditTimestamps.locked(version), version);
    }

    /** Returns the tombstone of this version. */
    public ReplicatedVersionState removed() {
        return new ReplicatedVersionState(key, id, order, locked, null);
    }

    /**
     * Merges this version state into a zone's local one and returns the result. This is the rule for all multisite
     * conflicts:
     *
     * <ol>
     *   <li>Of two null versions, the newer one wins, even if it was deleted. But one with an Object Lock is never
     *       replaced, as within a zone.
     *   <li>A deletion wins, unless the version has a lock that the deleting zone had not seen.
     *   <li>Tags, ACL, retention and legal hold are merged one by one: see {@link MetadataEditTimestamps}.
     * </ol>
     *
     * @param local the zone's state; null if it has none. If the result is the same version, it has the same data.
     */
    public ReplicatedVersionState join(@Nullable ReplicatedVersionState local) {
        if (local == null) {
            return this;
        }
        if (!order.equals(local.order)) {
            return (hasLock() == local.hasLock() ? order.compareTo(local.order) < 0 : hasLock()) ? this : local;
        }
        if (version != null && local.version != null) {
            return of(key, MetadataEditTimestamps.join(local.version, version));
        }
        String locks = MetadataEditTimestamps.joinLocks(locked, local.locked);
        if (version == null && local.version == null) {
            return new ReplicatedVersionState(key, id, order, locks, null);
        }
        ReplicatedVersionState removal = version == null ? this : local;
        ReplicatedVersionState present = version == null ? local : this;
        return removal.locked.equals(locks) ? removal : present;
    }

    private boolean hasLock() {
        return version != null && version.hasLock();
    }

    /**
     * Returns whether replicating this version state would cause a change that clients can see, in a zone whose state
     * of the version is {@code local}.
     */
    public boolean isNewsTo(@Nullable ReplicatedVersionState local) {
        ReplicatedVersionState joined = join(local);
        return joined.version == null ? local != null && local.version != null : !joined.isSameAs(local);
    }

    boolean isSameAs(@Nullable ReplicatedVersionState other) {
        return other != null && shared().equals(other.shared());
    }

    /**
     * Returns the encoding of this state without its zone-local fields (storage class and blobs), for comparing zones.
     */
    public Bytes shared() {
        return CODEC.toBytes(version == null ? this : of(key, version.moved("", ObjectVersion.DataLocation.NONE)));
    }

    /** Encodes the tombstone of this version, with {@code now} as the time of the deletion. */
    Bytes toRemoval(Instant now) {
        return new Encoder()
                .struct(1, 1, out -> out.time(now).string(order).string(locked))
                .toBytes();
    }

    static ReplicatedVersionState ofRemoval(Bytes key, String id, Bytes removal) {
        return new Decoder(removal).struct(1, (in, v) -> {
            in.time();
            return new ReplicatedVersionState(key, id, in.string(), in.string(), null);
        });
    }

    /** Returns the time in a stored tombstone: when this zone learned of the deletion. */
    static Instant timeOfRemoval(Bytes removal) {
        return new Decoder(removal).struct(1, (in, v) -> in.time());
    }

    static CellAddress removalCell(String id) {
        return new CellAddress(TableSection.REMOVED, Bytes.of(id));
    }

    private void encode(Encoder out) {
        out.bytes(key).bool(version != null);
        if (version != null) {
            out.put(ObjectVersion.CODEC, version.forOtherZones());
        } else {
            out.string(id).string(order).string(locked);
        }
    }

    private static ReplicatedVersionState decode(Decoder in) {
        Bytes key = in.bytes().compact();
        return in.bool()
                ? of(key, in.get(ObjectVersion.CODEC).unpacked())
                : new ReplicatedVersionState(key, in.string(), in.string(), in.string(), null);
    }
}
