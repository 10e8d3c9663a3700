package io.spirula.librados.objecter;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.maps.UpActing;
import io.spirula.crush.CrushEditor;
import io.spirula.crush.InitialCrushMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ReplicaChoiceTest {
    /** OSD n is on host hn, and each rack has two hosts. */
    @ParameterizedTest
    @CsvSource({
        "host=h2, 2",
        "host=h3 rack=r1, 3",
        "host=other rack=r1, 2",
        "rack=r0, 0",
        "host=other, 0",
        "root=default, 0"
    })
    void aLocalizedReadGoesToTheNearestCopyOrElseToThePrimary(String location, int expected) {
        CrushEditor editor = new CrushEditor(InitialCrushMap.of(0));
        for (int osd = 0; osd < 4; osd++) {
            editor.insertItem(
                    osd, 1, "osd." + osd, Map.of("host", "h" + osd, "rack", "r" + osd / 2, "root", "default"), true);
        }
        ReplicaChoice choice = new ReplicaChoice();
        choice.locate(() -> Set.of(location.split(" ")));
        List<Integer> acting = List.of(2, 0, 3);

        assertThat(choice.nearest(new UpActing(acting, 0, acting, 0), editor.build()))
                .isEqualTo(expected);
    }
}
