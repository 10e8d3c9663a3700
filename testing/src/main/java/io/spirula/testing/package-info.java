/**
 * Whole clusters inside this process: monitors and OSDs on real sockets with stores in memory, for tests of code that
 * uses a cluster. {@link io.spirula.testing.SpirulaCluster} provides a cluster for a JUnit test.
 */
package io.spirula.testing;
