/** Generates load with verified contents for clusters of real processes, while faults are injected. */
package io.spirula.it.thrash;
