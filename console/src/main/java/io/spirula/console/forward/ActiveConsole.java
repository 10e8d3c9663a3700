package io.spirula.console.forward;

import io.spirula.common.admin.http.ServerCertificate;
import io.spirula.common.encoding.Bytes;
import java.net.URI;
import org.jspecify.annotations.Nullable;

/**
 * The console of the active manager, as the monitors describe it.
 *
 * @param secret the key with which {@link ForwardedRequests} checks a client's address
 * @param certificate the console's certificate and key; null without TLS
 */
public record ActiveConsole(URI url, Bytes secret, @Nullable ServerCertificate certificate) {
    /** Leaves out the keys. */
    @Override
    public String toString() {
        return url.toString();
    }
}
