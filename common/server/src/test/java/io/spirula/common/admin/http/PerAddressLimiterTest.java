package io.spirula.common.admin.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class PerAddressLimiterTest {
    @Test
    void oneAddressLeavesSlotsForOthers() throws UnknownHostException {
        PerAddressLimiter slots = new PerAddressLimiter(64);
        InetAddress busy = InetAddress.getByAddress(new byte[] {10, 0, 0, 1});
        assertThat(IntStream.range(0, 100).filter(i -> slots.tryAcquire(busy)).count())
                .isEqualTo(32);
        slots.release(busy);
        assertThat(slots.tryAcquire(busy)).isTrue();
        assertThat(slots.tryAcquire(InetAddress.getByAddress(new byte[] {10, 0, 0, 2})))
                .isTrue();
    }
}
