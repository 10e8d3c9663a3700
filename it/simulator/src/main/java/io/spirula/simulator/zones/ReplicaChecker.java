package io.spirula.simulator.zones;

import io.spirula.rgw.replication.send.ReplicaVerifier;
import io.spirula.rgw.storage.Versioning;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/**
 * Compares one key of a source with its replica. The checker knows only what the S3 API of both sides returns, and what
 * the clients have asked for.
 *
 * @param source the versions at the source, oldest first
 * @param target the versions at the target, oldest first
 */
record ReplicaChecker(
        ReplicationPlan plan,
        ReplicationPlan.Rules rules,
        Versioning versioning,
        KeyLedger ledger,
        List<ObservedVersion> source,
        List<ObservedVersion> target) {
    /** Returns the versions that the rules select. */
    List<ObservedVersion> selected() {
        return source.stream()
                .filter(version -> rules.covers(ledger.key)
                        && (rules.markers() || !version.listed().isMarker())
                        && (rules.existing() || !ledger.existing.contains(version.listed()))
                        && (!rules.needsTag()
                                || "yes".equals(version.settings().tags().get("copy"))))
                .toList();
    }

    /**
     * Returns the selected versions that need a copy. A gateway that finds the copy of an object in place does not send
     * it again for the sake of a delete marker below it that hides nothing.
     */
    List<ObservedVersion> required() {
        List<ObservedVersion> selected = selected();
        if (!ledger.maySelectLate && !ledger.hasLostRecords && !(ledger.mayKeepRemoved && plan.repeats())) {
            return selected;
        }
        return IntStream.range(0, selected.size())
                .filter(i -> !selected.get(i).listed().isMarker()
                        || i > 0 && !selected.get(i - 1).listed().isMarker())
                .mapToObj(selected::get)
                .toList();
    }

    void check() {
        List<ObservedVersion> selected = selected();
        List<ObservedVersion> required = required();
        int found = 0;
        for (ObservedVersion copy : target) {
            found += found < required.size() && required.get(found).isEqualTo(copy) ? 1 : 0;
        }
        require(found == required.size(), "lacks a version, or has it in the wrong place");
        require(!isExact() || target.size() <= selected.size(), "has a version too many");
        checkCounts();
        checkCurrent(selected);
        for (ObservedVersion version : source) {
            String status = selected.contains(version) && !version.listed().isMarker() ? "COMPLETED" : "";
            require(version.replication().equals(status), "has the status '" + version.replication() + "'");
        }
    }

    /** Checks that the target stores the encrypted objects encrypted. */
    void checkEncryption() {
        for (ObservedVersion copy : target) {
            require(
                    copy.isEncrypted() || !copy.content().data().startsWith(ReplicatedWorkload.SECRET),
                    "has encrypted data in plain text");
        }
    }

    /** Returns whether the target has no reason to have anything but the selected versions. */
    private boolean isExact() {
        boolean keepsUnselected = ledger.maySelectLate || plan.imports() || plan.changesRules() || rules.needsTag();
        boolean selectsAll = rules.covers(ledger.key) && rules.existing() && rules.markers();
        boolean keepsReplaced = versioning == Versioning.OFF && plan.isTargetVersioned() && ledger.hasRemovals;
        return !ledger.mayKeepRemoved && !keepsReplaced && !mayRepeat() && (selectsAll || !keepsUnselected);
    }

    /**
     * Returns whether a version may have two copies. S3 cannot insert a version below another one. So the newer ones
     * are sent again, and their first copies stay unless they may be deleted. Without the records, a copy below that of
     * a removed version is not always recognized.
     */
    private boolean mayRepeat() {
        return ledger.maySelectLate && (plan.changesRules() || plan.hasLocks() || !rules.deletions())
                || ledger.hasLostRecords && (ledger.maySelectLate || ledger.hasRemovals);
    }

    /** Checks that the target has no more copies with a label than the clients have written. */
    private void checkCounts() {
        Map<String, Integer> left = new HashMap<>();
        boolean isTagNeeded = rules.needsTag() && !plan.changesRules() && !plan.imports() && !ledger.hasTagEdits;
        ledger.writes.stream()
                .filter(write -> write.isTagged() || !isTagNeeded)
                .forEach(write -> left.merge(
                        write.label(), mayRepeat() ? Integer.MAX_VALUE : 1, mayRepeat() ? Math::max : Integer::sum));
        for (ObservedVersion copy : target) {
            require(left.merge(copy.content().label(), -1, Integer::sum) >= 0, "has a version too often: " + copy);
        }
    }

    /** Checks that a request without a version id gets the same answer on both sides. */
    private void checkCurrent(List<ObservedVersion> selected) {
        if (versioning == Versioning.OFF && source.isEmpty()) {
            require(
                    !rules.covers(ledger.key)
                            || !rules.existing()
                            || ledger.mayKeepRemoved
                            || target.isEmpty()
                            || target.getLast().listed().isMarker(),
                    "still has the deleted object");
        } else if (!ledger.mayLackNewest
                && !selected.isEmpty()
                && selected.getLast().equals(source.getLast())) {
            require(target.getLast().isEqualTo(source.getLast()), "has another current version");
        }
    }

    /** Checks that the findings of {@link ReplicaVerifier} for this key are what the checker sees. */
    void checkFindings(List<ReplicaVerifier.Finding> all) {
        List<ReplicaVerifier.Finding> findings =
                all.stream().filter(finding -> finding.key().equals(ledger.key)).toList();
        long extra = findings.stream()
                .filter(finding -> finding.kind() == ReplicaVerifier.Kind.EXTRA)
                .count();
        boolean isRight = (rules.covers(ledger.key)
                        ? extra >= target.size() - selected().size()
                                && extra <= target.size() - required().size()
                        : extra == 0)
                && findings.stream()
                        .allMatch(finding -> finding.kind() == ReplicaVerifier.Kind.EXTRA
                                || extra > 0
                                        && finding.versionId().isEmpty()
                                        && finding.kind() == ReplicaVerifier.Kind.DIFFERENT);
        require(isRight, "has other differences than the verification finds: " + findings);
    }

    /**
     * Checks that the target has lost nothing since an earlier look, after the source was restored or emptied.
     *
     * @param skew the time by which the target's clock is ahead
     */
    void checkNothingLost(List<ObservedVersion> before, Duration skew) {
        List<ObservedVersion.Content> left =
                new ArrayList<>(target.stream().map(ObservedVersion::content).toList());
        for (ObservedVersion old : before) {
            // Without versions, only the times tell which of two objects is newer. HTTP has whole seconds.
            Instant own = source.isEmpty()
                    ? ledger.backupTime
                    : source.getLast().listed().modified();
            boolean isInDoubt = !plan.isTargetVersioned()
                    && (source.isEmpty() ? ledger.hasRemovalsInBackup : !target.isEmpty())
                    && Duration.between(own, old.listed().modified())
                                    .minus(skew)
                                    .toSeconds()
                            < 5;
            // A restored source finishes its removals, and cannot tell their copies from later ones with equal data.
            boolean hasTwin = plan.repeats()
                    || old.content().data().size() <= ReplicatedWorkload.SECRET.size()
                    || old.content().label().startsWith(ReplicatedWorkload.COPIED);
            require(
                    left.remove(old.content()) || isInDoubt || hasTwin && ledger.hasRemovalsInBackup,
                    "has lost " + old + " of " + before + " to a restored source");
        }
    }

    private void require(boolean condition, String failure) {
        ledger.require(
                condition,
                () -> failure + "\n  " + plan + "\n  " + versioning + " " + rules + "\n  source: " + source
                        + "\n  target: " + target);
    }
}
