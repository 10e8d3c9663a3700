package io.spirula.common.metrics.text;

/** The type of a family of metrics. */
public enum MetricType {
    COUNTER,
    GAUGE,
    SUMMARY,
    HISTOGRAM
}
