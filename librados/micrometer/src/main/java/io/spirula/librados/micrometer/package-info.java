/** Reports a client's operations to Micrometer. The client itself does not depend on this package. */
@org.jspecify.annotations.NullMarked
package io.spirula.librados.micrometer;
