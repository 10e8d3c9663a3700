/** Tests Spirula's metrics in Prometheus, with Ceph's dashboards and alert rules. */
@org.jspecify.annotations.NullMarked
package io.spirula.it.metrics;
