package io.spirula.tools.ceph;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

class ArgumentTypeTest {
    @Test
    void anOsdIsNamedWithOrWithoutItsType() throws ArgumentError {
        assertThat(osd("3")).isEqualTo(3L);
        assertThat(osd("osd.3")).isEqualTo(3L);
        assertThatThrownBy(() -> osd("mon.3")).hasMessage("unknown type mon");
    }

    private static Object osd(String word) throws ArgumentError {
        return ArgumentType.OSD_NAME.value(word, ArgumentDescriptor.prefix(""), false);
    }
}
