/** The headers and responses of HTTP, without a dependency on the network. */
@NullMarked
package io.spirula.common.http.message;

import org.jspecify.annotations.NullMarked;
