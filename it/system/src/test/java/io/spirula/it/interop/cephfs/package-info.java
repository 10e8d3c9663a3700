/** Upstream libcephfs on our cluster. */
package io.spirula.it.interop.cephfs;
