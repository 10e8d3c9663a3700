/** A rank: its states, its recovery, its clients' sessions, its migrations, its periodic work and its commands. */
package io.spirula.mds.rank;
