/**
 * Erasure codes: plugins, profiles and kernels as pure functions. Imports nothing but the JDK. Its only I/O is one read
 * of the CPU flags, which affects speed but not results.
 */
package io.spirula.erasure;
