/** Clients' operations on objects, with their arguments, results and replies, and notifications for watchers. */
package io.spirula.common.message.op;
