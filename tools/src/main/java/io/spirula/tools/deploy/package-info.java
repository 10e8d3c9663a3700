/**
 * The {@code spirula} command, which builds and maintains a cluster on several hosts over ssh. It keeps no state of its
 * own: the hosts are in the cluster's {@code config-key} store, everything else is in the cluster's maps. Each command
 * compares the current state with the wanted one and does only the missing steps, so it can be interrupted and
 * repeated.
 */
@NullMarked
package io.spirula.tools.deploy;

import org.jspecify.annotations.NullMarked;
