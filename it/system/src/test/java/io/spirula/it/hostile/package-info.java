/** Tests with malicious or defective peers at all ports of a running cluster. */
package io.spirula.it.hostile;
