package io.spirula.mgr.volumes.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class ClonerTest {
    @Test
    void theClonesOfOneSubvolumeLeavePlacesForOthers() {
        List<String> waiting = List.of("a", "a", "a", "a", "b", "c", "d");
        assertThat(Cloner.takingTurns(waiting, name -> new Clone.Source("g", name, "s")))
                .containsExactly("a", "a", "b", "c");
    }
}
