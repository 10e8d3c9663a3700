/**
 * Summaries that are computed from several services: the managers with their standbys, and the features of all peers.
 */
package io.spirula.mon.cluster;
