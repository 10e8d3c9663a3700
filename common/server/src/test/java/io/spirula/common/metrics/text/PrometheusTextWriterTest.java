package io.spirula.common.metrics.text;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.spirula.common.metrics.AverageCounter;
import io.spirula.common.metrics.LatencyCounter;
import io.spirula.common.metrics.PerfCounters;
import io.spirula.common.metrics.PerfCounters.Description;
import io.spirula.common.metrics.PerfRegistry;
import org.junit.jupiter.api.Test;

class PrometheusTextWriterTest {
    private static final Labels OSD = Labels.of("ceph_daemon", "osd.0");

    @Test
    void aFamilyIsDescribedOnceBeforeItsSamples() {
        PrometheusTextWriter page = new PrometheusTextWriter();
        page.family("ceph_osd_up", MetricType.GAUGE, "OSD status up")
                .sample(OSD, 1)
                .sample(Labels.of("x", "y"), 0.5);
        page.family("ceph_health_status", MetricType.GAUGE, "two\nlines").sample(Labels.NONE, Double.POSITIVE_INFINITY);
        assertThat(page).hasToString("""
                # HELP ceph_osd_up OSD status up
                # TYPE ceph_osd_up gauge
                ceph_osd_up{ceph_daemon="osd.0"} 1
                ceph_osd_up{x="y"} 0.5
                # HELP ceph_health_status two\\nlines
                # TYPE ceph_health_status gauge
                ceph_health_status +Inf
                """);
        assertThatThrownBy(() -> page.family("ceph_osd_up", MetricType.GAUGE, "again"))
                .isInstanceOf(IllegalStateException.class);
    }

    @Test
    void labelsAreEscaped() {
        assertThat(Labels.of("name", "a\"b\\c\nd", "type", "é").text())
                .isEqualTo("name=\"a\\\"b\\\\c\\nd\",type=\"é\"");
    }

    @Test
    void performanceCountersBecomeFamiliesOfTheirType() {
        PerfCounters group = new PerfCounters("osd");
        group.counter("op", Description.shown("Client operations", "", 10)).add(7);
        group.total("recovery_ops", Description.shown("Recoveries", "", 5), () -> 3);
        group.gauge("numpg", Description.shown("Placement groups", "", 5), () -> 12);
        group.gauge("detail", Description.of("Not important enough"), () -> {
            throw new AssertionError("not shown, so not read");
        });
        AverageCounter size = group.average("size", Description.shown("Sizes", "", 5));
        size.add(10);
        size.add(20);
        PerfRegistry registry = new PerfRegistry();
        registry.add(group);
        assertThat(new PrometheusTextWriter().counters(registry.read(5), OSD)).hasToString("""
                # HELP ceph_osd_op Client operations
                # TYPE ceph_osd_op counter
                ceph_osd_op{ceph_daemon="osd.0"} 7
                # HELP ceph_osd_recovery_ops Recoveries
                # TYPE ceph_osd_recovery_ops counter
                ceph_osd_recovery_ops{ceph_daemon="osd.0"} 3
                # HELP ceph_osd_numpg Placement groups
                # TYPE ceph_osd_numpg gauge
                ceph_osd_numpg{ceph_daemon="osd.0"} 12
                # HELP ceph_osd_size Sizes
                # TYPE ceph_osd_size summary
                ceph_osd_size_sum{ceph_daemon="osd.0"} 30
                ceph_osd_size_count{ceph_daemon="osd.0"} 2
                """);
    }

    @Test
    void latenciesAreHistogramsInSeconds() {
        PerfCounters group = new PerfCounters("osd");
        LatencyCounter latency = group.latency("op_latency", Description.shown("Latency", "", 5));
        latency.add(1);
        latency.add(10_000_000); // exactly a bound
        latency.add(10_000_001);
        latency.add(60_000_000_000L); // longer than the last bound
        PerfRegistry registry = new PerfRegistry();
        registry.add(group);
        String page = new PrometheusTextWriter().counters(registry.read(5), OSD).toString();
        assertThat(page)
                .contains(
                        "# TYPE ceph_osd_op_latency histogram\n",
                        "ceph_osd_op_latency_bucket{ceph_daemon=\"osd.0\",le=\"0.00005\"} 1\n",
                        "le=\"0.005\"} 1\n",
                        "le=\"0.01\"} 2\n",
                        "le=\"0.025\"} 3\n",
                        "le=\"30\"} 3\n",
                        "le=\"+Inf\"} 4\n",
                        "ceph_osd_op_latency_sum{ceph_daemon=\"osd.0\"} 60.020000002\n",
                        "ceph_osd_op_latency_count{ceph_daemon=\"osd.0\"} 4\n");
    }
}
