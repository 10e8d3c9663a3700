/** Fakes for the client's tests: a reactor with a manual clock, and connections that record sent messages. */
@org.jspecify.annotations.NullMarked
package io.spirula.librados.fake;
