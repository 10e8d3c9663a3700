/** Keys from outside the cluster: key files, systemd credentials, and the transit engine of Vault or OpenBao. */
@NullMarked
package io.spirula.common.kms;

import org.jspecify.annotations.NullMarked;
