/** The life cycle of the manager's modules, which are stopped if they throw, and the dispatch of commands to them. */
package io.spirula.mgr.module;
