/** The {@code crushtool} command, with the options, output and exit codes of upstream Ceph. */
@NullMarked
package io.spirula.tools.crush;

import org.jspecify.annotations.NullMarked;
