/** Tests of the Helm chart on a real Kubernetes with one node. */
package io.spirula.it.kubernetes;
