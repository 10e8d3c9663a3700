/**
 * The link between a monitor and the manager in its process. Each has its own reactor and neither imports the other:
 * they exchange immutable values through {@link io.spirula.common.mgrlink.MgrToMonInterface} and
 * {@link io.spirula.common.mgrlink.MonToMgrInterface}.
 */
package io.spirula.common.mgrlink;
