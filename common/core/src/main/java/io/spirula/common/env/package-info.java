/**
 * Interfaces for time, timers and serial execution. Classes with protocol logic take them in their constructors, so
 * that the simulator can provide its own implementations. Randomness comes from the JDK's
 * {@link java.util.random.RandomGenerator} (a {@code SecureRandom} in production).
 */
package io.spirula.common.env;
