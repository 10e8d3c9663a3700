package io.spirula.osd.backend;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.types.EVersion;
import io.spirula.common.types.ObjectId;
import io.spirula.osd.store.ObjectChange;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests what the rollback of a write to a shard restores. StripeUpdateTest covers the data. */
class RollbackableShardWriteTest {
    private static final ObjectId OBJECT = ObjectId.head(1, Bytes.EMPTY, Bytes.EMPTY, Bytes.of("o"), 7);

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aRollbackLeavesThePositionAloneSoThatAMisplacedShardStaysDetectable(boolean hadPosition) {
        SortedMap<Bytes, Bytes> old = new TreeMap<>(Map.of(Bytes.of("_"), Bytes.of("old")));
        var before =
                new PreWriteObjectState(0, hadPosition ? ShardPositionAttribute.with(old, 3) : old, new TreeMap<>());
        ObjectChange write = new ObjectChange.SetAttributes(OBJECT, Bytes.of("_"), Bytes.of("new"));

        RollbackableShardWrite rollbackable = RollbackableShardWrite.of(
                EVersion.ZERO, List.of(ShardPositionAttribute.stamp(write, 3)), Map.of(OBJECT, before));

        assertThat(rollbackable.undo()).containsExactly(new ObjectChange.SetAttributes(OBJECT, old));
    }
}
