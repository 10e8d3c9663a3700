package io.spirula.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.encoding.Bytes;
import io.spirula.it.support.Tier;
import io.spirula.osd.store.memory.MemoryStore;
import java.time.Duration;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests a disk of an erasure-coded PG that loses an acknowledged write before the members learn that it is durable. */
@Tag(Tier.CI)
class RevertedDiskTest extends ErasureScenario {
    private static final Bytes OLDER = randomBytes(new Random(1), 200);
    private static final Bytes NEWER = randomBytes(new Random(2), 200);

    /** Writes twice, and returns a member's disk as it was between the writes. */
    private MemoryStore.DiskImage writeTwice(int shard) {
        await(io.writeFull(OBJECT, OLDER));
        simulation.runFor(Duration.ofSeconds(5));
        MemoryStore.DiskImage between = osd(shard).contents().image();
        await(io.writeFull(OBJECT, NEWER));
        return between;
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void withOneCodingShardTheWriteSurvivesAPowerFailure(int shard) {
        start(3, "k=2 m=1 stripe_unit=32", true);
        MemoryStore.DiskImage earlier = writeTwice(shard);
        SimOsd reverted = osd(shard);
        cluster.crash();
        reverted.contents().restore(earlier);
        cluster.restart(Set.of());
        assertThat(await(io.read(OBJECT, 0, 0))).isEqualTo(NEWER);
    }

    private void stop(SimOsd down) {
        down.crash();
        await("it is down", () -> !cluster.osdMap().isUp(down.id()));
    }

    /** Cuts the power of all OSDs, and starts all but one again. */
    private void losePower(SimOsd reverted, MemoryStore.DiskImage earlier, SimOsd down) {
        cluster.osds().forEach(SimOsd::crash);
        reverted.contents().restore(earlier);
        cluster.osds().stream().filter(osd -> osd != down).forEach(SimOsd::restart);
        simulation.runFor(Duration.ofSeconds(60));
    }

    @ParameterizedTest
    @CsvSource({"0, true", "1, true", "0, false", "2, false"})
    void theWriteSurvivesAPowerFailureWhileAnotherMemberIsDown(int shard, boolean isDownBefore) {
        start(4, "k=2 m=2 stripe_unit=32", true);
        SimOsd down = osd(3);
        if (isDownBefore) {
            stop(down);
        }
        losePower(osd(shard), writeTwice(shard), down);
        assertThat(await(io.read(OBJECT, 0, 0))).isEqualTo(NEWER);
    }

    @ParameterizedTest
    @CsvSource({"0, 1", "0, 2", "1, 0", "2, 1"})
    void withOneCodingShardThePgWaitsForAMemberThatStartsLate(int shard, int lateShard) {
        start(3, "k=2 m=1 stripe_unit=32", true);
        SimOsd late = osd(lateShard);
        losePower(osd(shard), writeTwice(shard), late);
        late.restart();
        assertThat(await(io.read(OBJECT, 0, 0))).isEqualTo(NEWER);
    }

    @Test
    void aDoubtfulWriteIsUndoneOnceTheAbsentMemberIsDeclaredLost() {
        start(3, "k=2 m=1 stripe_unit=32", true);
        SimOsd gone = osd(2);
        losePower(osd(1), writeTwice(1), gone);
        simulation.runFor(Duration.ofSeconds(60));
        assertThat(health()).contains("PG_AVAILABILITY", "1 pg down");
        command("{\"prefix\":\"osd lost\",\"id\":" + gone.id() + ",\"yes_i_really_mean_it\":true}");
        assertThat(await(io.read(OBJECT, 0, 0))).isEqualTo(OLDER);
    }

    /** The map still shows the member's former process, so the primary cannot know that its disk may have gone back. */
    @Test
    void aMemberThatHasNotBootedYetDoesNotTakePartInPeering() {
        start(4, "k=2 m=2 stripe_unit=32", true);
        SimOsd down = osd(3);
        SimOsd reverted = osd(1);
        stop(down);
        String flags = "\"flags\":\"noup,nodown\",\"who\":[\"osd." + reverted.id() + "\"]}";
        command("{\"prefix\":\"osd set-group\"," + flags);
        losePower(reverted, writeTwice(1), down);
        command("{\"prefix\":\"osd unset-group\"," + flags);
        simulation.runFor(Duration.ofSeconds(60));
        assertThat(await(io.read(OBJECT, 0, 0))).isEqualTo(NEWER);
    }

    @Test
    void aWriteWithoutASpareShardIsUndoneIfAShardIsDamaged() {
        start(4, "k=2 m=2 stripe_unit=32", true);
        await(io.writeFull(OBJECT, OLDER));
        SimOsd down = osd(3);
        stop(down);
        simulation.runFor(Duration.ofSeconds(20));
        MemoryStore.DiskImage earlier = osd(1).contents().image();
        osd(2).damage(collection(2), object(), MemoryStore.DamagedObjectPart.BLOCK);
        await(io.setXattr(OBJECT, "a", Bytes.of("b")));
        losePower(osd(1), earlier, down);
        assertThat(await(io.read(OBJECT, 0, 0))).isEqualTo(OLDER);
    }

    @Test
    void thePrimaryRemembersTheWriteWhileAnotherMemberIsDown() {
        start(4, "k=2 m=2 stripe_unit=32", true);
        SimOsd down = osd(3);
        stop(down);
        MemoryStore.DiskImage earlier = writeTwice(1);
        SimOsd reverted = osd(1);
        reverted.crash();
        reverted.contents().restore(earlier);
        reverted.restart();
        simulation.runFor(Duration.ofSeconds(30));
        assertThat(await(io.read(OBJECT, 0, 0))).isEqualTo(NEWER);
    }
}
