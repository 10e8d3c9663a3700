package io.spirula.common.monclient;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.maps.mon.MonInfo;
import io.spirula.common.types.EntityAddr;
import io.spirula.common.types.EntityAddrs;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class MonHuntOrderTest {
    private static MonInfo monitor(int number, int weight) {
        return MonInfo.of("m" + number, EntityAddrs.of(EntityAddr.msgr2("10.0.0." + number, 3300, 0)))
                .withWeight(weight);
    }

    @Test
    void aMonitorOfThriceTheWeightComesFirstThriceAsOftenAndOneWithoutWeightNever() {
        MonHuntOrder order = new MonHuntOrder(new SplittableRandom(7));
        List<MonInfo> monitors = List.of(monitor(1, 10), monitor(2, 30), monitor(3, 0));
        int[] first = new int[4];
        for (int i = 0; i < 4000; i++) {
            order.startOver();
            first[order.next(monitors, 1).getFirst().name().charAt(1) - '0']++;
        }
        assertThat(first[3]).isZero();
        assertThat(first[2]).isBetween(2800, 3200);
    }
}
