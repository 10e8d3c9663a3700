/**
 * Runs of the simulator: the plan of a seed, the run itself, series of runs, and the reduction of a failing run.
 * {@link io.spirula.simulator.run.Simulate} is the program.
 */
package io.spirula.simulator.run;
