/** The discovery of peers: servers that share a secret find each other by their DNS names, and agree on one cluster. */
package io.spirula.host.peer;
