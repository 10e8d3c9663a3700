package io.spirula.mgr.prometheus;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.admin.http.HttpServerResponse;
import io.spirula.common.env.ManualReactor;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;

class MetricsResponseCacheTest {
    private final ManualReactor reactor = new ManualReactor();
    private final MetricsResponseCache page = new MetricsResponseCache(reactor.clock(), Duration.ZERO);

    private HttpServerResponse get(int bytes) {
        return page.get(() -> new HttpServerResponse(200, Map.of(), new byte[bytes]));
    }

    @Test
    void aSmallPageIsAlwaysNew() {
        assertThat(get(1000)).isNotSameAs(get(1000));
    }

    @Test
    void theReadersOfALargePageShareItForAWhile() {
        HttpServerResponse first = get(2 << 20);
        reactor.pass(Duration.ofSeconds(1));
        assertThat(get(2 << 20)).isSameAs(first);
        reactor.pass(Duration.ofSeconds(1));
        assertThat(get(2 << 20)).isNotSameAs(first);
    }
}
