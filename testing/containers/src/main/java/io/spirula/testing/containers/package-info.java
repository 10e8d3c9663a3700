/**
 * Clusters whose daemons are containers with their own addresses on a Docker network, for tests of failures between
 * hosts. Applications can use them for their tests, too. Only this package imports Testcontainers.
 */
@NullMarked
package io.spirula.testing.containers;

import org.jspecify.annotations.NullMarked;
