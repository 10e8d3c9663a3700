/**
 * Advice for operators: what is wrong with a cluster and which step ends it, which layouts a pool can have, and what a
 * deletion would break. All of it consists of pure functions of the maps, the metadata and the health checks.
 */
package io.spirula.mgr.advice;
