/** Upstream rbd and librbd on our cluster. */
package io.spirula.it.interop.rbd;
