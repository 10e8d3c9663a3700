/**
 * The interface for MDS plugins (hooks) that may veto and observe changes of a file system. docs/use/hooks.md describes
 * its use.
 */
package io.spirula.mds.hook;
