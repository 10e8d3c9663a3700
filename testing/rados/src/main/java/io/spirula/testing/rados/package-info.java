/**
 * The monitors and OSDs of a cluster inside this process. This package is not a public API. It must import neither the
 * manager nor rbd, because their tests use it.
 */
package io.spirula.testing.rados;
