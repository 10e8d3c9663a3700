package io.spirula.common.oidc;

import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.cert.X509Certificate;
import java.util.HexFormat;
import java.util.List;

/**
 * The certificates that authenticate a provider for which the trust store does not vouch. With https, they are in the
 * server's chain, as on AWS. With http, they are those of the signing keys, as on Ceph.
 *
 * @param hashes the SHA-1 hashes of the certificates, in hexadecimal digits of either case
 */
public record Thumbprints(List<String> hashes) {
    public static final Thumbprints NONE = new Thumbprints(List.of());

    public boolean isEmpty() {
        return hashes.isEmpty();
    }

    public boolean contains(X509Certificate certificate) throws GeneralSecurityException {
        String hash =
                HexFormat.of().formatHex(MessageDigest.getInstance("SHA-1").digest(certificate.getEncoded()));
        return hashes.stream().anyMatch(hash::equalsIgnoreCase);
    }
}
