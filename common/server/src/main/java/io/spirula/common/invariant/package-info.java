/** The checks that stop a daemon before it stores a wrong state. */
package io.spirula.common.invariant;
