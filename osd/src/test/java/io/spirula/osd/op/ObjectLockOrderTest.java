package io.spirula.osd.op;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.types.ObjectId;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ObjectLockOrderTest {
    @Test
    void aRequestThatStartsOverGoesAheadOfLaterOnes() {
        ObjectContext lock = new ObjectContext(ObjectId.MIN, _ -> {});
        List<String> granted = new ArrayList<>();
        lock.acquire(true, true, 1, () -> {});
        lock.acquire(false, true, 2, () -> granted.add("2"));
        lock.acquire(false, true, 4, () -> granted.add("4"));
        lock.acquire(false, true, () -> granted.add("trim"));
        lock.acquire(false, true, 5, () -> granted.add("5"));
        lock.acquire(false, true, 3, () -> granted.add("3"));
        lock.release();
        assertThat(granted).containsExactly("2", "3", "4", "trim", "5");
    }
}
