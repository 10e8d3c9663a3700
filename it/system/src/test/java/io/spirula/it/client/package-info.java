/** Tests of the Java client that run unchanged on Spirula and on upstream Ceph. */
package io.spirula.it.client;
