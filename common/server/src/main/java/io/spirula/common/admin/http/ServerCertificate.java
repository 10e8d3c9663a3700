package io.spirula.common.admin.http;

import io.spirula.common.http.client.ClientTls;
import java.io.IOException;
import java.io.StringReader;
import java.io.StringWriter;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.cert.Certificate;
import java.security.interfaces.ECPublicKey;
import java.security.interfaces.RSAKey;
import java.security.spec.ECGenParameterSpec;
import java.security.spec.PKCS8EncodedKeySpec;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Date;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x500.X500NameBuilder;
import org.bouncycastle.asn1.x500.style.BCStyle;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.SubjectPublicKeyInfo;
import org.bouncycastle.cert.X509CertificateHolder;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.openssl.PEMKeyPair;
import org.bouncycastle.openssl.PEMParser;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.bouncycastle.util.IPAddress;
import org.bouncycastle.util.io.pem.PemObject;
import org.bouncycastle.util.io.pem.PemWriter;
import org.jspecify.annotations.Nullable;

/**
 * A server's certificate chain and private key as PEM text.
 *
 * @param chain the certificates, the server's own first; other text, such as the key, may stand between them
 * @param key the key without a password, in the form PKCS #8 or in OpenSSL's older forms for RSA and elliptic curves
 */
public record ServerCertificate(String chain, String key) {
    private static final Duration LIFETIME = Duration.ofDays(3650);
    private static final Pattern DNS_NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9.-]{0,252}");
    private static final String ORDER = "; in a chain, the authorities come last";
    private static final Set<String> CERTIFICATES = Set.of("CERTIFICATE", "X509 CERTIFICATE");
    private static final Set<String> KEYS =
            Set.of("PRIVATE KEY", "RSA PRIVATE KEY", "EC PRIVATE KEY", "ENCRYPTED PRIVATE KEY");

    /**
     * Creates a self-signed certificate and its key. Browsers warn of it until a user trusts it.
     *
     * @param name the subject's common name, which is also its first subjectAltName
     * @param hosts the DNS names and IP addresses by which clients reach the server; other texts are left out
     */
    public static ServerCertificate selfSigned(String name, List<String> hosts, Instant now, BigInteger serial) {
        try {
            KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
            generator.initialize(new ECGenParameterSpec("secp256r1"));
            KeyPair pair = generator.generateKeyPair();
            X500Name subject = new X500NameBuilder().addRDN(BCStyle.CN, name).build();
            Date from = Date.from(now.minus(Duration.ofDays(1)));
            Date until = Date.from(now.plus(LIFETIME));
            X509CertificateHolder certificate = new JcaX509v3CertificateBuilder(
                            subject, serial, from, until, subject, pair.getPublic())
                    .addExtension(Extension.subjectAlternativeName, false, alternativeNames(name, hosts))
                    .addExtension(Extension.basicConstraints, true, new BasicConstraints(false))
                    .addExtension(
                            Extension.extendedKeyUsage, false, new ExtendedKeyUsage(KeyPurposeId.id_kp_serverAuth))
                    .build(new JcaContentSignerBuilder("SHA256withECDSA").build(pair.getPrivate()));
            return new ServerCertificate(
                    pem("CERTIFICATE", certificate.getEncoded()),
                    pem("PRIVATE KEY", pair.getPrivate().getEncoded()));
        } catch (GeneralSecurityException | OperatorCreationException | IOException e) {
            throw new IllegalStateException(e);
        }
    }

    private static GeneralNames alternativeNames(String name, List<String> hosts) {
        return new GeneralNames(Stream.concat(Stream.of(name), hosts.stream())
                .distinct()
                .filter(host ->
                        IPAddress.isValid(host) || DNS_NAME.matcher(host).matches())
                .map(host ->
                        new GeneralName(IPAddress.isValid(host) ? GeneralName.iPAddress : GeneralName.dNSName, host))
                .toArray(GeneralName[]::new));
    }

    private static String pem(String type, byte[] content) throws IOException {
        StringWriter text = new StringWriter();
        try (PemWriter out = new PemWriter(text)) {
            out.writeObject(new PemObject(type, content));
        }
        return text.toString();
    }

    /**
     * Returns the TLS configuration of a server.
     *
     * @throws IOException with a one-line message, if the chain or the key is invalid
     */
    public SSLContext context() throws IOException {
        return ClientTls.contextOf(keyManagers().getKeyManagers(), null);
    }

    /**
     * Returns the key and the chain for a TLS library.
     *
     * @throws IOException with a one-line message, if the chain or the key is invalid
     */
    public KeyManagerFactory keyManagers() throws IOException {
        try {
            Certificate[] certificates = certificates();
            PrivateKey privateKey = privateKey(certificates[0].getPublicKey());
            char[] none = new char[0];
            // A PKCS12 store would refuse a chain with duplicates or in another order, which OpenSSL serves.
            KeyStore store = KeyStore.getInstance("JKS");
            store.load(null, none);
            store.setKeyEntry("server", privateKey, none, certificates);
            KeyManagerFactory keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
            keys.init(store, none);
            return keys;
        } catch (GeneralSecurityException | IllegalArgumentException e) {
            throw new IOException("the certificate or its key is wrong: " + e.getMessage(), e);
        }
    }

    /**
     * Returns the end of the server's own certificate. The others do not count, because chains may include an expired
     * certificate for which clients have a substitute.
     *
     * @throws IOException with a one-line message, if the chain is invalid
     */
    public Instant expires() throws IOException {
        return ((X509CertificateHolder)
                        parse(chain, CERTIFICATES, "certificate").getFirst())
                .getNotAfter()
                .toInstant();
    }

    /**
     * Returns the server's own certificate.
     *
     * @throws IOException with a one-line message, if the chain is invalid
     */
    public Certificate leaf() throws IOException {
        try {
            return certificates()[0];
        } catch (GeneralSecurityException e) {
            throw new IOException("the certificate is wrong: " + e.getMessage(), e);
        }
    }

    private Certificate[] certificates() throws IOException, GeneralSecurityException {
        List<Certificate> all = new ArrayList<>();
        for (Object found : parse(chain, CERTIFICATES, "certificate")) {
            all.add(new JcaX509CertificateConverter().getCertificate((X509CertificateHolder) found));
        }
        return all.toArray(new Certificate[0]);
    }

    private PrivateKey privateKey(PublicKey certified) throws IOException {
        PrivateKeyInfo info = switch (parse(key, KEYS, "private key").getFirst()) {
            case PrivateKeyInfo pkcs8 -> pkcs8;
            // OpenSSL's older forms need not name the curve or the padding, so the certificate does.
            case PEMKeyPair older ->
                new PrivateKeyInfo(
                        SubjectPublicKeyInfo.getInstance(certified.getEncoded()).getAlgorithm(),
                        older.getPrivateKeyInfo().parsePrivateKey());
            default -> throw new IOException("the private key has a password: remove it with `openssl pkey`");
        };
        try {
            PrivateKey found = KeyFactory.getInstance(certified.getAlgorithm())
                    .generatePrivate(new PKCS8EncodedKeySpec(info.getEncoded()));
            if (belongTogether(found, certified)) {
                return found;
            }
        } catch (GeneralSecurityException e) { // Usually, it has another algorithm or curve than the certificate.
            throw new IOException(
                    "the private key does not work with the first certificate (" + e.getMessage() + ")" + ORDER, e);
        }
        throw new IOException("the private key does not belong to the first certificate" + ORDER);
    }

    /** Returns the objects of the given PEM types, and at least one. Other blocks and text are skipped. */
    private static List<Object> parse(String text, Set<String> types, String what) throws IOException {
        // Markers may be indented, follow a byte order mark, or share a line in files that were concatenated.
        String lines = text.replaceAll("-----(BEGIN|END) [A-Z0-9 ]+-----", "\n$0\n");
        List<Object> found = new ArrayList<>();
        try (PEMParser parser = new PEMParser(new StringReader(lines)) {
            @Override
            public @Nullable PemObject readPemObject() throws IOException {
                PemObject next = super.readPemObject();
                while (next != null && !types.contains(next.getType())) {
                    next = super.readPemObject();
                }
                return next;
            }
        }) {
            for (Object next = parser.readObject(); next != null; next = parser.readObject()) {
                found.add(next);
            }
        } catch (IOException | RuntimeException e) { // Bouncy Castle also reports bad input by unchecked exceptions.
            throw new IOException("the " + what + " is not valid PEM", e);
        }
        if (found.isEmpty()) {
            throw new IOException("there is no " + what + " in PEM");
        }
        return found;
    }

    /** Returns whether two keys are a pair. With other keys, a server would start and fail in every handshake. */
    private static boolean belongTogether(PrivateKey own, PublicKey certified) throws GeneralSecurityException {
        if (own instanceof RSAKey first && certified instanceof RSAKey second) {
            return first.getModulus().equals(second.getModulus());
        }
        Signature signature =
                Signature.getInstance(certified instanceof ECPublicKey ? "SHA256withECDSA" : certified.getAlgorithm());
        signature.initSign(own);
        signature.update((byte) 0);
        byte[] signed = signature.sign();
        signature.initVerify(certified);
        signature.update((byte) 0);
        return signature.verify(signed);
    }
}
