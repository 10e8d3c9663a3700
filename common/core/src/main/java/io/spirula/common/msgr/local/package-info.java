/** Links between the messengers of one process, which hand buffers to each other without sockets. */
package io.spirula.common.msgr.local;
