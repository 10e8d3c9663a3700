/** The commands that show PGs, and those that tell their primaries to scrub or recover them. */
package io.spirula.mgr.pg;
