/** The decisions of {@code spirula server} about its cluster, as pure functions of the maps. */
package io.spirula.host.plan;
