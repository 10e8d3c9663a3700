/** Simulations of one object store, with random transactions, on disks that lose power, tear, rot and fill up. */
package io.spirula.simulator.store;
