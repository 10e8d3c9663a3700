/** Asynchronous streams of bytes, and the loops and error handling of the futures that read them. */
@NullMarked
package io.spirula.common.stream;

import org.jspecify.annotations.NullMarked;
