/** Comparisons of {@code ceph-erasure-code-tool}, and so of the erasure codes, with upstream Ceph's. */
package io.spirula.it.erasure;
