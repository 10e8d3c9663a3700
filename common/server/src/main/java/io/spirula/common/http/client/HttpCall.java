package io.spirula.common.http.client;

import io.netty.handler.codec.http.DefaultHttpHeaders;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.stream.ByteSource;
import java.io.IOException;
import java.net.InetAddress;
import java.net.URI;
import java.time.Duration;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** A request of an {@link HttpClient}, with its limits. It must not be changed after it has been sent. */
public final class HttpCall {

    /** Decides to which addresses a request may go. */
    @FunctionalInterface
    public interface AddressCheck {
        /**
         * Checks an address that a host name has resolved to. Must not block.
         *
         * @throws IOException if the address is not allowed
         */
        void check(InetAddress address) throws IOException;
    }

    final HttpMethod method;
    final URI uri;
    final HttpHeaders headers = new DefaultHttpHeaders();
    Bytes bytes = Bytes.EMPTY;

    @Nullable
    ByteSource stream;

    long length;
    ClientTls tls = ClientTls.SYSTEM;
    AddressCheck addresses = address -> {};
    Predicate<URI> redirects = location -> false;
    Duration silence = Duration.ofMinutes(1);

    @Nullable
    Duration deadline;

    boolean isRepeatable;

    /**
     * Creates a request without a body. The client adds Host, Content-Length and User-Agent.
     *
     * @param uri has the scheme http or https; its user and password are not sent
     */
    public HttpCall(String method, URI uri) {
        this.method = HttpMethod.valueOf(method);
        this.uri = uri;
        isRepeatable = isRead();
    }

    boolean isRead() {
        return method.equals(HttpMethod.GET) || method.equals(HttpMethod.HEAD);
    }

    /**
     * Adds a header, whose value has one character for each byte.
     *
     * @throws IllegalArgumentException if HTTP cannot carry it
     */
    public HttpCall header(String name, String value) {
        headers.add(name, value);
        return this;
    }

    public HttpCall headers(Map<String, String> all) {
        all.forEach(this::header);
        return this;
    }

    public HttpCall body(Bytes whole) {
        bytes = whole;
        length = whole.size();
        return this;
    }

    /** Streams exactly {@code lengthBytes}, which are read on the client's thread. The caller closes the source. */
    public HttpCall body(ByteSource source, long lengthBytes) {
        stream = lengthBytes == 0 ? null : source;
        length = lengthBytes;
        return this;
    }

    public HttpCall tls(ClientTls trusted) {
        tls = trusted;
        return this;
    }

    /** Connects only to addresses that pass a check, also after a redirect. The others are skipped. */
    public HttpCall allowing(AddressCheck check) {
        addresses = check;
        return this;
    }

    /**
     * Follows redirects to the locations that may have this request's headers and body. Other redirects are returned,
     * as are those from https to http, those that would change the method, and those of a streamed request.
     */
    public HttpCall following(Predicate<URI> trusted) {
        redirects = trusted;
        return this;
    }

    /** Sets the longest time without progress. The default is a minute. */
    public HttpCall silence(Duration max) {
        silence = max;
        return this;
    }

    /** Limits the time from the first lookup of a host name to the end of the last response. */
    public HttpCall deadline(Duration max) {
        deadline = max;
        silence = max;
        return this;
    }

    /** Sends the request again if the server has closed an idle connection, as is done for GET and HEAD. */
    public HttpCall repeatable() {
        isRepeatable = true;
        return this;
    }
}
