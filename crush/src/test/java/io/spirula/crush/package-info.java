/** Tests of the CRUSH library, most of them against what upstream Ceph computed. */
@NullMarked
package io.spirula.crush;

import org.jspecify.annotations.NullMarked;
