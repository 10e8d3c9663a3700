package io.spirula.mgr.rbd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.spirula.common.config.CephConf;
import io.spirula.common.config.Config;
import io.spirula.common.env.ManualReactor;
import io.spirula.common.message.mgr.RbdImageIoStats;
import io.spirula.common.message.mgr.RbdImageIoStats.ImageId;
import io.spirula.common.message.mgr.RbdImageIoStats.IoTotals;
import io.spirula.common.metrics.text.PrometheusTextWriter;
import io.spirula.common.types.EntityName;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ImageMetricsTest {
    private static final ImageId DISK = new ImageId(1, "", "a1");

    private final ManualReactor reactor = new ManualReactor();
    private final Config config = Config.of(EntityName.parse("mgr.x"), CephConf.EMPTY);
    private final Map<ImageId, String> names =
            new HashMap<>(Map.of(DISK, "disk", new ImageId(1, "team", "b2"), "theirs"));
    private int listings;
    private final ImageMetrics metrics = new ImageMetrics(config, reactor, pool -> {
        listings++;
        return CompletableFuture.completedFuture(pool.equals("vms") ? Map.copyOf(names) : Map.of());
    });

    private Set<Long> tick(String option) {
        config.set("mgr/prometheus/rbd_stats_pools", option);
        Set<Long> pools = metrics.tick(Map.of(1L, "vms", 2L, "files"), pool -> pool == 1);
        reactor.pass(Duration.ofSeconds(5));
        return pools;
    }

    private void write(ImageId image) {
        metrics.add(List.of(new RbdImageIoStats(image, IoTotals.ZERO, new IoTotals(2, 8192, 3000))));
    }

    private String page() {
        PrometheusTextWriter page = new PrometheusTextWriter();
        ImageMetrics.write(metrics.samples(), page);
        return page.toString();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        vms                   | 2
        *                     | 2
        vms/team              | 1
        */team                | 1
        vms,vms vms/team,gone | 2
        """)
    void eachImageIsShownOnce(String option, int images) {
        assertThat(tick(option)).containsExactly(1L);
        assertThat(metrics.samples()).hasSize(images);
    }

    @Test
    void theReportsOfAllOsdsAreAddedUp() {
        tick("vms");
        write(DISK);
        write(DISK);
        String labels = "{pool=\"vms\",namespace=\"\",image=\"disk\"} ";
        assertThat(page().lines())
                .contains(
                        "ceph_rbd_write_ops" + labels + "4",
                        "ceph_rbd_write_bytes" + labels + "16384",
                        "ceph_rbd_write_latency_sum" + labels + "6000.0",
                        "ceph_rbd_read_ops" + labels + "0");
        assertThat(tick("")).isEmpty();
        assertThat(page()).isEmpty();
    }

    @Test
    void aNewImageIsListedOnceAndLosesNoCounts() {
        tick("vms");
        ImageId fresh = new ImageId(1, "", "c3");
        names.put(fresh, "fresh");
        for (int i = 0; i < 3; i++) {
            write(fresh);
            write(new ImageId(1, "", "in the trash"));
            tick("vms");
        }
        assertThat(page()).contains("image=\"fresh\"} 6\n");
        assertThat(listings).isEqualTo(2);
    }

    @Test
    void aBugInTheHandlingOfAListingReachesTheReactor() {
        Map<ImageId, String> broken = new HashMap<>() {
            @Override
            public Set<ImageId> keySet() {
                throw new IllegalStateException("planted");
            }
        };
        config.set("mgr/prometheus/rbd_stats_pools", "vms");
        ImageMetrics buggy = new ImageMetrics(config, reactor, pool -> CompletableFuture.completedFuture(broken));
        buggy.tick(Map.of(1L, "vms"), pool -> true);

        assertThatThrownBy(() -> reactor.pass(Duration.ofSeconds(5))).hasMessage("planted");
    }

    @Test
    void longNamesDoNotMakeThePageHuge() {
        for (int i = 0; i < 5000; i++) {
            names.put(new ImageId(1, "", "i" + i), "n".repeat(380) + i);
        }
        tick("vms");
        assertThat(page().length()).isLessThan(10 << 20);
        assertThat(page()).contains("image=\"disk\"", "image=\"theirs\"");
    }
}
