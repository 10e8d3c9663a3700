/**
 * Objects of any size, as files, streams, channels and publishers, in the format of libradosstriper. Start with
 * {@link io.spirula.librados.striper.Striper#of}.
 */
@org.jspecify.annotations.NullMarked
package io.spirula.librados.striper;
