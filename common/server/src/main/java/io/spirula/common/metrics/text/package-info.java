/** Prometheus's text format for metrics. Has no I/O. */
@org.jspecify.annotations.NullMarked
package io.spirula.common.metrics.text;
