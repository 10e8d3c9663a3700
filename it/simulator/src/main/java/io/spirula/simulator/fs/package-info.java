/**
 * The simulation of a file system: real metadata servers, model clients, faults, and the checks of what clients see.
 */
package io.spirula.simulator.fs;
