/** Tests and benchmarks of whole clusters, including interoperability with upstream Ceph. May depend on all modules. */
package io.spirula.it;
