/** The interface for code that takes part in changes of a file system. docs/use/cephfs-hooks.md describes its use. */
package io.spirula.mds.hook;
