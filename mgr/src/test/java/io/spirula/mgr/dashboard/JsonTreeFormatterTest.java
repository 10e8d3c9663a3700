package io.spirula.mgr.dashboard;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.command.Json;
import org.junit.jupiter.api.Test;

class JsonTreeFormatterTest {
    @Test
    void anArrayInsideAnObjectKeepsItsElements() {
        Json osd = JsonTreeFormatter.single(out -> out.openObject("osd")
                .openArray("state")
                .put("", "exists")
                .put("", "up")
                .close()
                .close());

        assertThat(Json.render(osd, "json").utf8()).isEqualTo("{\"state\":[\"exists\",\"up\"]}");
    }
}
