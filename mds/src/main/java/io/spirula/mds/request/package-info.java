/**
 * The handlers of client requests. A request is retried from its start after each wait, and changes nothing before its
 * last wait, so it needs no locks.
 */
package io.spirula.mds.request;
