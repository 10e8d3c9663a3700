/**
 * Performance counters with Ceph's names and types. A counter is a plain number that its owner changes on its reactor;
 * it is formatted only on request. Source of the format: common/perf_counters.cc.
 */
package io.spirula.common.metrics;
