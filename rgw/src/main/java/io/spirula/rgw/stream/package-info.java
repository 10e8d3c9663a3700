/** The places where the gateway's asynchronous work runs: background tasks, worker threads and a user's share. */
@org.jspecify.annotations.NullMarked
package io.spirula.rgw.stream;
