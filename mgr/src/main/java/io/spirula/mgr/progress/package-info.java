/** The module {@code progress}, which estimates how far recovery and the tasks of other modules have come. */
package io.spirula.mgr.progress;
