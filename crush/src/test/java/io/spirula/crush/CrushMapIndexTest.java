package io.spirula.crush;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;

class CrushMapIndexTest {
    @Test
    void aLookupVisitsOnlyTheBucketsOfItsItem() {
        CrushEditor editor = new CrushEditor(InitialCrushMap.of(0));
        for (int osd = 0; osd < 20; osd++) {
            editor.insertItem(osd, osd + 1, "osd." + osd, Map.of("root", "default", "host", "h" + osd / 2), false);
        }
        CrushMap map = editor.build();
        for (int item = -15; item < 25; item++) {
            assertThat(map.bucketsAround(item).size()).isLessThanOrEqualTo(2);
            assertThat(map.itemWeight(item)).isEqualTo(editor.itemWeight(item));
            assertThat(map.fullLocation(item)).isEqualTo(editor.fullLocation(item));
            assertThat(map.isPlaced(item)).isEqualTo(editor.isPlaced(item));
        }
    }
}
