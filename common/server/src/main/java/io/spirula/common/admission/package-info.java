/** Admits clients' requests to a monitor or a manager: their fair queue, and the checks of their permissions. */
package io.spirula.common.admission;
