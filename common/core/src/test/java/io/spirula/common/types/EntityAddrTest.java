package io.spirula.common.types;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Compares the text of addresses with the output of upstream Ceph's monmaptool. */
class EntityAddrTest {
    @ParameterizedTest
    @CsvSource(textBlock = """
            10.0.0.1, v2:10.0.0.1:3300/0
            0:0:0:0:0:0:0:1, v2:[::1]:3300/0
            fd00:0:0:1:0:0:0:1, v2:[fd00:0:0:1::1]:3300/0
            1:0:2:0:3:0:4:0, v2:[1:0:2:0:3:0:4:0]:3300/0
            2001:db8:0:0:1:0:0:1, v2:[2001:db8::1:0:0:1]:3300/0
            0:0:1:2:3:4:5:6, v2:[::1:2:3:4:5:6]:3300/0
            FE80:0:1:0:0:0:0:0, v2:[fe80:0:1::]:3300/0
            """)
    void anAddressIsPrintedInItsShortestForm(String given, String printed) {
        EntityAddr address = EntityAddr.msgr2(given, 3300, 0);
        assertThat(address).hasToString(printed);
        assertThat(EntityAddr.CODEC.fromBytes(EntityAddr.CODEC.toBytes(address)))
                .isEqualTo(address);
    }
}
