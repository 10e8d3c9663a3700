/** Benchmarks that run inside a client's process. The scripts in {@code it/bench} start them. */
@org.jspecify.annotations.NullMarked
package io.spirula.it.bench;
