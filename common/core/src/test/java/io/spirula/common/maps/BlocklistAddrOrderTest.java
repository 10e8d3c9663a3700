package io.spirula.common.maps;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.types.EntityAddr;
import java.time.Instant;
import java.util.Map;
import org.junit.jupiter.api.Test;

class BlocklistAddrOrderTest {
    @Test
    void ipv6AddressesAndAllBytesOfTheNonceAreOrdered() {
        EntityAddr first = EntityAddr.msgr2("192.0.2.1", 0, 7);
        EntityAddr second = EntityAddr.msgr2("2001:db8::1", 0, 7);
        EntityAddr third = first.withNonce(0x01000007);
        Instant until = Instant.EPOCH;
        assertThat(BlocklistAddrOrder.sorted(Map.of(first, until, second, until, third, until))
                        .keySet())
                .containsExactly(first, second, third);
    }
}
