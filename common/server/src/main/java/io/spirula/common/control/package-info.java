/**
 * Code that the monitor and the manager share: the declaration and the answers of their commands, the fair queue of
 * clients' requests, queries of maps, and the summaries of statistics and health.
 */
package io.spirula.common.control;
