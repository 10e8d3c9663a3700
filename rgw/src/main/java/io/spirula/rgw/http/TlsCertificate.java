package io.spirula.rgw.http;

import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.ssl.OpenSsl;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.spirula.common.admin.http.ServerCertificate;
import java.io.File;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.stream.Stream;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509KeyManager;

/** A server's certificate chain with its private key. */
public final class TlsCertificate {
    private final File chain;
    private final File key;
    private volatile SslContext context;

    /** The contents of the files from which {@link #context} was made. */
    private ServerCertificate served;

    private TlsCertificate(File chain, File key) throws IOException {
        this.chain = chain;
        this.key = key;
        served = new ServerCertificate(text(chain), text(key));
        context = contextOf(served);
    }

    /**
     * Reads a certificate chain and its key from PEM files, which may be the same file.
     *
     * @throws IOException with a one-line message if they cannot be read or used
     */
    public static TlsCertificate read(File chain, File key) throws IOException {
        return new TlsCertificate(chain, key);
    }

    /**
     * Reads the files again, and returns whether they have changed. New connections then get the new certificate.
     *
     * @throws IOException if they cannot be read or used; the old certificate then stays
     */
    public synchronized boolean reload() throws IOException {
        ServerCertificate pem = new ServerCertificate(text(chain), text(key));
        if (pem.equals(served)) {
            return false;
        }
        context = contextOf(pem);
        served = pem;
        return true;
    }

    private SslContext contextOf(ServerCertificate pem) throws IOException {
        try {
            KeyManagerFactory keys = pem.keyManagers();
            return SslContextBuilder.forServer(keys).sslProvider(provider(keys)).build();
        } catch (IOException e) {
            throw new IOException(
                    "cannot use the certificate " + chain
                            + (key.equals(chain) ? " without ssl_private_key" : " with the key " + key) + ": "
                            + e.getMessage(),
                    e);
        }
    }

    /**
     * Chooses BoringSSL from netty-tcnative, which is several times faster than the JDK's TLS. The JDK serves if that
     * library is missing, and for keys that Netty cannot pass to it, such as Ed25519.
     */
    private static SslProvider provider(KeyManagerFactory keys) {
        X509KeyManager manager = (X509KeyManager) keys.getKeyManagers()[0];
        boolean isSupported = Stream.of("RSA", "EC").anyMatch(type -> manager.getServerAliases(type, null) != null);
        return isSupported && OpenSsl.isAvailable() ? SslProvider.OPENSSL : SslProvider.JDK;
    }

    private static String text(File file) throws IOException {
        try (InputStream in = new FileInputStream(file)) {
            return new String(in.readAllBytes(), StandardCharsets.ISO_8859_1);
        } catch (IOException e) {
            throw new IOException("cannot read " + e.getMessage(), e);
        }
    }

    /** Returns the TLS engine for a new connection, with the latest certificate. */
    public SSLEngine newEngine() {
        return context.newEngine(ByteBufAllocator.DEFAULT);
    }

    SslContext context() {
        return context;
    }
}
