/** The metadata server of CephFS. It imports common and librados only. docs/internals/mds.md describes the design. */
package io.spirula.mds;
