/** Compares crushtool with upstream Ceph's. */
@NullMarked
package io.spirula.tools.crush;

import org.jspecify.annotations.NullMarked;
