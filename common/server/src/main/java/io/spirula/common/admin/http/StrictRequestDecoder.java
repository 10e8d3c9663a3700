package io.spirula.common.admin.http;

import io.netty.handler.codec.DecoderResult;
import io.netty.handler.codec.TooLongFrameException;
import io.netty.handler.codec.http.DefaultHttpHeadersFactory;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMessage;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpRequestDecoder;
import java.net.ProtocolException;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Pattern;

/**
 * Netty's HTTP request decoder, with size limits for the request line and the headers. Rejects requests whose length is
 * ambiguous, so that a proxy and this server cannot disagree on where a request ends (RFC 9112, section 6.3).
 */
final class StrictRequestDecoder extends HttpRequestDecoder {
    private static final int MAX_HEAD_BYTES = 64 << 10;
    private static final int MAX_CHUNK_BYTES = 64 << 10;
    private static final int MAX_HEADERS = 200;
    private static final Pattern REQUEST_LINE = Pattern.compile("[A-Z]{1,16} [!-~]+ HTTP/1\\.[01]");

    /** The number of headers and trailers of the current request. */
    private final AtomicInteger headerCount;

    StrictRequestDecoder() {
        this(new AtomicInteger());
    }

    private StrictRequestDecoder(AtomicInteger headerCount) {
        super(new HttpDecoderConfig()
                .setMaxInitialLineLength(MAX_HEAD_BYTES)
                .setMaxHeaderSize(MAX_HEAD_BYTES)
                .setMaxChunkSize(MAX_CHUNK_BYTES)
                .setStrictLineParsing(true)
                .setHeadersFactory(counting(DefaultHttpHeadersFactory.headersFactory(), headerCount))
                .setTrailersFactory(counting(DefaultHttpHeadersFactory.trailersFactory(), headerCount)));
        this.headerCount = headerCount;
    }

    /**
     * Returns a header factory that counts headers as they are parsed and rejects a request with too many. The limit on
     * their size is not enough, because a parsed header takes far more memory than its text.
     */
    private static DefaultHttpHeadersFactory counting(DefaultHttpHeadersFactory factory, AtomicInteger count) {
        return factory.withNameValidator(name -> {
            if (count.incrementAndGet() > MAX_HEADERS) {
                throw new TooLongFrameException("too many headers");
            }
            factory.getNameValidator().validateName(name);
        });
    }

    @Override
    protected HttpMessage createMessage(String[] initialLine) throws Exception {
        headerCount.set(0);
        require(REQUEST_LINE.matcher(String.join(" ", initialLine)).matches(), "invalid request line");
        return super.createMessage(initialLine);
    }

    @Override
    protected void handleTransferEncodingChunkedWithContentLength(HttpMessage message) {
        throw new IllegalArgumentException("both Transfer-Encoding and Content-Length");
    }

    /**
     * Checks that Netty has decoded a request's head or body chunk without an error.
     *
     * @throws ProtocolException if the input was malformed; the message does not quote it
     */
    static void checkDecoded(HttpObject part) throws ProtocolException {
        DecoderResult result = part.decoderResult();
        require(!(result.cause() instanceof TooLongFrameException), "the head is too large");
        require(result.isSuccess(), "malformed request");
    }

    /**
     * Checks the head of a request and returns its target.
     *
     * @throws ProtocolException if the head is invalid or too large
     */
    static URI checkHead(HttpRequest head) throws ProtocolException {
        int bytes = head.uri().length();
        for (Map.Entry<String, String> header : head.headers()) {
            bytes += header.getKey().length() + header.getValue().length() + ": \r\n".length();
        }
        require(bytes <= MAX_HEAD_BYTES, "the head is too large");
        HttpHeaders headers = head.headers();
        List<String> codings = headers.getAll(HttpHeaderNames.TRANSFER_ENCODING);
        require(
                (codings.isEmpty() || String.join(",", codings).equalsIgnoreCase("chunked"))
                        && headers.getAll(HttpHeaderNames.CONTENT_LENGTH).size() <= 1
                        // A draft of WebSocket implies a body by this header.
                        && !headers.contains(HttpHeaderNames.SEC_WEBSOCKET_KEY1),
                "invalid length of the body");
        try {
            URI target = new URI(head.uri());
            require(target.getPath() != null && target.getPath().startsWith("/"), "invalid target");
            return target;
        } catch (URISyntaxException e) {
            throw new ProtocolException("invalid target: " + e.getReason());
        }
    }

    private static void require(boolean holds, String problem) throws ProtocolException {
        if (!holds) {
            throw new ProtocolException(problem);
        }
    }
}
