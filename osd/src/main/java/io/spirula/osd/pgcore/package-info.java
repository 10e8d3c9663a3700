/**
 * The state that the parts of a placement group share: its identity and interval, its objects in use, its statistics,
 * and the services of its OSD.
 */
package io.spirula.osd.pgcore;
