package io.spirula.rgw.sync.replica;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.encoding.Bytes;
import io.spirula.rgw.storage.ObjectAttributeNames;
import io.spirula.rgw.storage.ObjectVersion;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Tests the rule for conflicts. */
class ReplicatedVersionStateTest {
    private static final Bytes KEY = Bytes.of("key");
    private static final Instant NOW = Instant.parse("2026-03-01T12:00:00Z");

    private static ObjectVersion version(String order) {
        return new ObjectVersion(
                order,
                true,
                false,
                NOW,
                0,
                "",
                "anna",
                "STANDARD",
                Bytes.EMPTY,
                Map.of(),
                Map.of(),
                ObjectVersion.DataLocation.NONE);
    }

    private static ObjectVersion retain(ObjectVersion version, String mode, String year, int second) {
        ObjectVersion edited = version.withAttribute(ObjectAttributeNames.RETENTION_MODE, mode)
                .withAttribute(ObjectAttributeNames.RETAIN_UNTIL, year + "-01-01T00:00:00.000Z");
        return MetadataEditTimestamps.stamp(version, edited, NOW.plusSeconds(second));
    }

    private static ObjectVersion set(ObjectVersion version, String attribute, String value, int second) {
        return MetadataEditTimestamps.stamp(version, version.withAttribute(attribute, value), NOW.plusSeconds(second));
    }

    private static ObjectVersion join(ObjectVersion one, ObjectVersion other) {
        return requireNonNull(ReplicatedVersionState.of(KEY, one)
                .join(ReplicatedVersionState.of(KEY, other))
                .version());
    }

    @Test
    void bothZonesComeToTheSameResultAndKeepIt() {
        List<ReplicatedVersionState> states = new ArrayList<>();
        for (ObjectVersion version : List.of(version("1"), version("2"))) {
            ObjectVersion tagged = set(version, ObjectAttributeNames.TAGS, "a=1", 1);
            Stream.of(
                            version,
                            tagged,
                            set(version, ObjectAttributeNames.TAGS, "a=2", 1),
                            set(tagged, ObjectAttributeNames.LEGAL_HOLD, "ON", 2),
                            retain(version, "GOVERNANCE", "2030", 3),
                            retain(tagged, "COMPLIANCE", "2028", 1))
                    .map(edited -> ReplicatedVersionState.of(KEY, edited))
                    .forEach(item -> states.addAll(List.of(item, item.removed())));
        }
        for (ReplicatedVersionState one : states) {
            for (ReplicatedVersionState other : states) {
                ReplicatedVersionState joined = one.join(other);
                assertThat(List.of(other.join(one), one.join(joined), other.join(joined)))
                        .allMatch(joined::isSameAs);
            }
        }
    }

    @Test
    void editsOfDifferentThingsAreBothKept() {
        ObjectVersion joined = join(
                set(version("1"), ObjectAttributeNames.TAGS, "a=1", 1),
                set(version("1"), ObjectAttributeNames.LEGAL_HOLD, "ON", 2));
        assertThat(joined.attributes())
                .containsEntry(ObjectAttributeNames.TAGS, "a=1")
                .containsEntry(ObjectAttributeNames.LEGAL_HOLD, "ON");
    }

    @Test
    void anEditWinsOverThoseThatItKnewWhateverTheClockSays() {
        ObjectVersion first = set(version("1"), ObjectAttributeNames.TAGS, "a=9", 100);
        assertThat(join(first, set(first, ObjectAttributeNames.TAGS, "a=1", 0)).attribute(ObjectAttributeNames.TAGS))
                .isEqualTo("a=1");
    }

    @Test
    void aLaterEditDoesNotShortenAComplianceRetention() {
        ObjectVersion longest = retain(version("1"), "COMPLIANCE", "2030", 1);
        assertThat(join(longest, retain(version("1"), "COMPLIANCE", "2028", 9))
                        .attribute(ObjectAttributeNames.RETAIN_UNTIL))
                .startsWith("2030");
        assertThat(join(longest, retain(version("1"), "GOVERNANCE", "2040", 9))
                        .attribute(ObjectAttributeNames.RETENTION_MODE))
                .isEqualTo("COMPLIANCE");
    }

    @Test
    void aRemovalLosesOnlyAgainstANewerObjectOrALockThatItDidNotKnow() {
        ReplicatedVersionState removal =
                ReplicatedVersionState.of(KEY, version("2")).removed();
        ReplicatedVersionState locked =
                ReplicatedVersionState.of(KEY, set(version("2"), ObjectAttributeNames.LEGAL_HOLD, "ON", 1));
        assertThat(removal.join(ReplicatedVersionState.of(KEY, set(version("2"), ObjectAttributeNames.TAGS, "a=1", 1)))
                        .version())
                .isNull();
        assertThat(removal.join(ReplicatedVersionState.of(KEY, version("3"))).version())
                .isNull();
        assertThat(removal.join(ReplicatedVersionState.of(KEY, version("1"))).version())
                .isNotNull();
        assertThat(removal.join(locked).version()).isNotNull();
        assertThat(locked.removed().join(locked).version()).isNull();
    }

    @Test
    void aLaterLockOfTheRemovingZoneDoesNotConcealAComplianceRetention() {
        ReplicatedVersionState retained = ReplicatedVersionState.of(KEY, retain(version("1"), "COMPLIANCE", "2040", 1));
        ObjectVersion released = set(
                set(version("1"), ObjectAttributeNames.LEGAL_HOLD, "ON", 2), ObjectAttributeNames.LEGAL_HOLD, "OFF", 3);
        assertThat(ReplicatedVersionState.of(KEY, released).removed().join(retained))
                .isEqualTo(retained);
        assertThat(ReplicatedVersionState.of(KEY, retain(version("1"), "GOVERNANCE", "2030", 2))
                        .removed()
                        .join(retained))
                .isEqualTo(retained);
    }

    @Test
    void aZoneThatHasNotHeardOfVersionsCannotOverwriteALockedObject() {
        ReplicatedVersionState retained = ReplicatedVersionState.of(KEY, retain(version("2"), "COMPLIANCE", "2040", 1));
        ReplicatedVersionState newer = ReplicatedVersionState.of(KEY, version("1"));
        assertThat(List.of(newer.join(retained), newer.removed().join(retained)))
                .containsOnly(retained);
    }

    @Test
    void aLaterRetentionDoesNotDropAnEventHold() {
        ObjectVersion common = retain(version("1"), "COMPLIANCE", "2028", 0);
        ObjectVersion held = set(common, ObjectAttributeNames.EVENT_HOLD, "P30D", 1);
        ObjectVersion joined = join(held, retain(common, "COMPLIANCE", "2030", 2));

        assertThat(joined.attribute(ObjectAttributeNames.EVENT_HOLD)).isEqualTo("P30D");
        assertThat(joined.attribute(ObjectAttributeNames.RETAIN_UNTIL)).startsWith("2030");
        assertThat(join(joined, set(held, ObjectAttributeNames.EVENT_HOLD, "OFF", 3))
                        .attribute(ObjectAttributeNames.EVENT_HOLD))
                .isEqualTo("OFF");
        assertThat(ReplicatedVersionState.of(KEY, common)
                        .removed()
                        .join(ReplicatedVersionState.of(KEY, held))
                        .version())
                .isNotNull();
    }
}
