package io.spirula.mgr.volumes.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class SubvolumeClonerTest {
    @Test
    void theClonesOfOneSubvolumeLeaveSlotsForOthers() {
        List<String> waiting = List.of("a", "a", "a", "a", "b", "c", "d");
        assertThat(SubvolumeCloner.selectFairly(waiting, name -> new SubvolumeClone.SourceSnapshot("g", name, "s")))
                .containsExactly("a", "a", "b", "c");
    }
}
