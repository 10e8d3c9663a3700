/**
 * The tiers, seeds, prerequisites and deadlines of all modules' tests, which docs/internals/testing.md describes. This
 * package must import nothing of Spirula.
 */
package io.spirula.it.support;
