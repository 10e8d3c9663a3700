/**
 * Streams of bytes that are pulled, loops over futures, and background tasks. Bodies of requests and objects pass the
 * gateway as these streams, so that it holds a few pieces of them and never a whole object.
 */
@org.jspecify.annotations.NullMarked
package io.spirula.rgw.stream;
