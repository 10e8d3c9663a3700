package io.spirula.osd.scrub;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Codec;
import io.spirula.common.encoding.MalformedInput;
import io.spirula.common.pg.ObjectInfo;
import io.spirula.common.pg.PgShard;
import io.spirula.common.pg.SnapSet;
import io.spirula.common.pg.scrub.InconsistentSnapSet;
import io.spirula.common.pg.scrub.ScrubObject;
import io.spirula.common.types.IntervalSet;
import io.spirula.common.types.ObjectId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Checks one object's head and clones: each must match its own info, and the clones must be those of the head's snap
 * set. Counts the valid ones for the PG's statistics. Source of the errors and their texts:
 * PrimaryLogScrub::scrub_snapshot_metadata.
 */
final class SnapSetCheck {
    private final ScrubMapComparison scrub;
    private final ObjectId head;
    private final ScrubFindings findings;
    /** The snap set's clones that have not been found yet, newest first. */
    private final Deque<Long> expected = new ArrayDeque<>();

    private final List<Long> unexpected = new ArrayList<>();
    private final List<Long> missing = new ArrayList<>();
    private @Nullable ScrubObject foundHead;
    private @Nullable SnapSet snapSet;
    private long errors;
    private boolean hasBadClones;

    private SnapSetCheck(ScrubMapComparison scrub, ObjectId head, ScrubFindings findings) {
        this.scrub = scrub;
        this.head = head;
        this.findings = findings;
    }

    /**
     * Checks a range of objects, last object first as Ceph does, and adds the errors to the findings.
     *
     * @param objects the authoritative copy of each object, or the primary's if there is none
     */
    static void run(
            ScrubMapComparison scrub,
            NavigableMap<ObjectId, ScrubFindings.AuthoritativeCopy> objects,
            ScrubFindings findings) {
        SnapSetCheck check = null;
        for (var e : objects.descendingMap().entrySet()) {
            ObjectId object = e.getKey();
            ObjectId head = object.withSnap(ObjectId.HEAD);
            if (check == null || !check.head.equals(head)) {
                if (check != null) {
                    check.finish();
                }
                check = new SnapSetCheck(scrub, head, findings);
            }
            if (object.equals(head)) {
                check.checkHead(e.getValue().found(), e.getValue().shard());
            } else {
                check.checkClone(object, e.getValue().found(), e.getValue().shard());
            }
        }
        if (check != null) {
            check.finish();
        }
    }

    private void checkHead(ScrubObject found, PgShard shard) {
        foundHead = found;
        ObjectInfo info = decode(head, found, ObjectInfo.ATTRIBUTE, ObjectInfo.CODEC);
        errors = infoErrors(head, found, shard, info);
        findings.count(head, info, info == null ? 0 : info.size());
        snapSet = decode(head, found, SnapSet.ATTRIBUTE, SnapSet.CODEC);
        if (snapSet == null) {
            errors |= found.attributes().containsKey(SnapSet.ATTRIBUTE)
                    ? InconsistentSnapSet.SNAPSET_CORRUPTED
                    : InconsistentSnapSet.SNAPSET_MISSING;
            return;
        }
        snapSet.clones().forEach(expected::addFirst);
        if (snapSet.hasClones() && snapSet.sequence() == 0) {
            errors |= InconsistentSnapSet.SNAPSET_INVALID;
            error(head, "snaps.seq not set");
        }
    }

    private void checkClone(ObjectId clone, ScrubObject found, PgShard shard) {
        ObjectInfo info = decode(clone, found, ObjectInfo.ATTRIBUTE, ObjectInfo.CODEC);
        long cloneErrors = infoErrors(clone, found, shard, info);
        while (!expected.isEmpty() && Long.compareUnsigned(expected.getFirst(), clone.snap()) > 0) {
            reportMissing(expected.removeFirst());
        }
        if (!expected.isEmpty() && expected.getFirst() == clone.snap()) {
            expected.removeFirst();
            cloneErrors |= sizeErrors(clone, info, Objects.requireNonNull(snapSet));
        } else {
            boolean ignored = foundHead != null && snapSet == null;
            error(clone, ignored ? "clone ignored due to missing snapset" : "is an unexpected clone");
            cloneErrors |= InconsistentSnapSet.HEADLESS;
            unexpected.add(clone.snap());
        }
        if (cloneErrors != 0) {
            hasBadClones = true;
            findings.snapSets.add(new InconsistentSnapSet(cloneErrors, clone, List.of(), List.of(), Bytes.EMPTY));
        }
    }

    /** Checks a clone's size and the ranges that it shares with its successor, and counts the clone. */
    private long sizeErrors(ObjectId clone, @Nullable ObjectInfo info, SnapSet set) {
        Long size = set.cloneSize().get(clone.snap());
        IntervalSet overlap = set.cloneOverlap().get(clone.snap());
        boolean sameSize = size != null && (info == null || info.size() == size);
        boolean validOverlap = size != null && overlap != null && overlap.size() <= size;
        if (size == null) {
            error(clone, "is missing in clone_size");
        } else {
            if (info != null && !sameSize) {
                error(clone, "size " + info.size() + " != clone_size " + size);
            }
            if (!validOverlap) {
                error(clone, overlap == null ? "is missing in clone_overlap" : "bad interval_set in clone_overlap");
            }
        }
        findings.count(clone, info, validOverlap ? set.ownBytes(clone.snap()) : 0);
        return sameSize && validOverlap ? 0 : InconsistentSnapSet.SIZE_DIFFERS;
    }

    private void reportMissing(long snap) {
        // Ceph's text contains the objects that any OSD lacks.
        error(head, "expected clone " + head.withSnap(snap) + " " + findings.absentText() + " missing");
        missing.add(snap);
    }

    private void finish() {
        expected.forEach(this::reportMissing);
        if (foundHead == null) {
            return;
        }
        if (!missing.isEmpty()) {
            errors |= InconsistentSnapSet.CLONE_MISSING;
            findings.notices.add(line(head, missing.size() + " missing clone(s)"));
        }
        errors |= unexpected.isEmpty() ? 0 : InconsistentSnapSet.EXTRA_CLONES;
        if (errors != 0 || hasBadClones) {
            Bytes stored =
                    snapSet == null ? Bytes.EMPTY : foundHead.attributes().getOrDefault(SnapSet.ATTRIBUTE, Bytes.EMPTY);
            findings.snapSets.add(new InconsistentSnapSet(errors, head, unexpected, missing, stored));
        }
    }

    private long infoErrors(ObjectId object, ScrubObject found, PgShard shard, @Nullable ObjectInfo info) {
        if (info == null) {
            boolean corrupted = found.attributes().containsKey(ObjectInfo.ATTRIBUTE);
            return InconsistentSnapSet.INFO_MISSING | (corrupted ? InconsistentSnapSet.INFO_CORRUPTED : 0);
        }
        long size = scrub.redundancy().storedBytes(shard, info.size());
        if (size == found.size()) {
            return 0;
        }
        error(
                object,
                "on disk size (" + found.size() + ") does not match object info size (" + info.size()
                        + ") adjusted for ondisk to (" + size + ")");
        return InconsistentSnapSet.SIZE_DIFFERS;
    }

    /** Returns a decoded attribute. Reports an error and returns null if it is missing or corrupt. */
    private <T> @Nullable T decode(ObjectId object, ScrubObject found, Bytes name, Codec<T> codec) {
        Bytes encoded = found.attributes().get(name);
        if (encoded == null) {
            error(object, "no '" + name.utf8() + "' attr");
            return null;
        }
        try {
            return codec.fromBytes(encoded);
        } catch (MalformedInput e) {
            error(object, "can't decode '" + name.utf8() + "' attr " + e.getMessage());
            return null;
        }
    }

    private void error(ObjectId object, String text) {
        findings.shallow++;
        findings.lines.add(line(object, text));
    }

    private String line(ObjectId object, String text) {
        return scrub.plan().modeText() + " " + scrub.pg() + " " + object + " : " + text;
    }
}
