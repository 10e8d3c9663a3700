package io.spirula.simulator.zones;

import io.spirula.rgw.storage.Versioning;
import java.util.List;
import java.util.random.RandomGenerator;

/**
 * The choices of a seed that hold for a whole run of {@link BucketReplicationRun}.
 *
 * @param versioning the source's versioning at the start
 * @param repeats whether many versions are equal in data and metadata
 * @param imports whether the source begins as an import of the target
 * @param changesRules whether the operator changes, disables and removes the rules
 * @param hasLargeObjects whether some objects have two parts, which takes 5 MiB
 */
record ReplicationPlan(
        Versioning versioning,
        boolean isTargetVersioned,
        boolean hasLocks,
        boolean repeats,
        boolean imports,
        boolean changesRules,
        boolean hasLargeObjects,
        Conditions conditions,
        Encryption encryption,
        Rules rules) {
    /** The target's treatment of If-Match and If-None-Match in writes. */
    enum Conditions {
        HONORED,
        IGNORED,
        REFUSED
    }

    /** The target's support of encryption. */
    enum Encryption {
        ON_REQUEST,
        /** The target encrypts all objects, and their ETags are no MD5. */
        ALWAYS,
        IGNORED,
        WITHOUT_TLS
    }

    /** A configuration with one rule. With {@code needsTag}, the rule selects only versions with the tag copy=yes. */
    record Rules(
            boolean isEnabled, String prefix, boolean needsTag, boolean existing, boolean markers, boolean deletions) {
        static Rules draw(RandomGenerator random, boolean mayOmitExisting) {
            int kind = random.nextInt(10);
            return new Rules(
                    true,
                    random.nextInt(4) == 0 ? "a/" : "",
                    kind == 0,
                    !mayOmitExisting || random.nextInt(8) > 0,
                    kind > 3,
                    kind > 5 || kind == 3);
        }

        Rules disabled() {
            return new Rules(false, prefix, needsTag, existing, markers, deletions);
        }

        boolean covers(String key) {
            return isEnabled && key.startsWith(prefix);
        }

        String toXml(String target, String bucket) {
            String tag = needsTag ? "<Tag><Key>copy</Key><Value>yes</Value></Tag>" : "";
            return "<ReplicationConfiguration><Role>" + target + "</Role><Rule>" + status(isEnabled)
                    + "<Filter><And><Prefix>" + prefix + "</Prefix>" + tag + "</And></Filter>"
                    + "<ExistingObjectReplication>" + status(existing) + "</ExistingObjectReplication>"
                    + "<DeleteMarkerReplication>" + status(markers) + "</DeleteMarkerReplication>"
                    + "<DeleteReplication>" + status(deletions) + "</DeleteReplication>"
                    + "<Destination><Bucket>arn:aws:s3:::" + bucket + "</Bucket></Destination>"
                    + "</Rule></ReplicationConfiguration>";
        }

        private static String status(boolean isOn) {
            return "<Status>" + (isOn ? "Enabled" : "Disabled") + "</Status>";
        }
    }

    static ReplicationPlan draw(RandomGenerator random) {
        Versioning versioning = List.of(
                        Versioning.OFF,
                        Versioning.OFF,
                        Versioning.SUSPENDED,
                        Versioning.ENABLED,
                        Versioning.ENABLED,
                        Versioning.ENABLED)
                .get(random.nextInt(6));
        boolean changesRules = random.nextInt(4) == 0;
        return new ReplicationPlan(
                versioning,
                versioning != Versioning.OFF || random.nextBoolean(),
                versioning == Versioning.ENABLED && random.nextInt(3) == 0,
                random.nextBoolean(),
                random.nextInt(4) == 0,
                changesRules,
                random.nextInt(50) == 0,
                Conditions.values()[random.nextInt(3)],
                Encryption.values()[random.nextBoolean() ? random.nextInt(2) : random.nextInt(4)],
                Rules.draw(random, !changesRules));
    }

    boolean protectsSecrets() {
        return encryption == Encryption.ON_REQUEST || encryption == Encryption.ALWAYS;
    }
}
