package io.spirula.common.http;

import io.netty.handler.codec.DecoderResult;
import io.netty.handler.codec.TooLongFrameException;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMessage;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpRequestDecoder;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.util.AsciiString;
import java.net.ProtocolException;
import org.jspecify.annotations.Nullable;

/**
 * Netty's HTTP request decoder, with size limits for the request line and the headers. Rejects requests whose length is
 * ambiguous, so that a proxy and this server cannot disagree on where a request ends (RFC 9112, section 6.3).
 */
final class StrictRequestDecoder extends HttpRequestDecoder {
    /** The longest request line, and the most bytes of headers. Presigned URLs with session tokens need thousands. */
    private static final int MAX_HEAD_BYTES = 64 << 10;

    /** The maximum size of the buffers in which a request body is delivered. */
    static final int MAX_CHUNK_BYTES = 256 << 10;

    private static final int MAX_HEADERS = 1000;
    private static final int MAX_METHOD_CHARS = 16;

    /** The number of headers and trailers of the current request. */
    private int headerCount;

    private int lengthCount;

    StrictRequestDecoder() {
        super(new HttpDecoderConfig()
                .setMaxInitialLineLength(MAX_HEAD_BYTES)
                .setMaxHeaderSize(MAX_HEAD_BYTES)
                .setMaxChunkSize(MAX_CHUNK_BYTES)
                .setStrictLineParsing(true));
    }

    /** Counts headers as they are parsed, because a parsed header takes far more memory than its text. */
    @Override
    protected AsciiString splitHeaderName(byte[] line, int start, int length) {
        AsciiString name = super.splitHeaderName(line, start, length);
        if (++headerCount > MAX_HEADERS) {
            throw new TooLongFrameException("too many headers");
        }
        if (HttpHeaderNames.CONTENT_LENGTH.contentEqualsIgnoreCase(name) && ++lengthCount > 1) {
            throw new IllegalArgumentException("more than one Content-Length");
        }
        return name;
    }

    @Override
    protected HttpMessage createMessage(String[] initialLine) throws Exception {
        headerCount = 0;
        lengthCount = 0;
        // Some clients of S3 do not escape characters beyond ASCII in the target.
        if (initialLine[0].length() > MAX_METHOD_CHARS
                || !consistsOf(initialLine[0], 'A', 'Z')
                || !consistsOf(initialLine[1], '!', (char) 0xff)
                || !initialLine[2].equals("HTTP/1.1") && !initialLine[2].equals("HTTP/1.0")) {
            throw new ProtocolException("invalid request line");
        }
        return super.createMessage(initialLine);
    }

    @Override
    protected void handleTransferEncodingChunkedWithContentLength(HttpMessage message) {
        throw new IllegalArgumentException("both Transfer-Encoding and Content-Length");
    }

    private static boolean consistsOf(String text, char least, char most) {
        for (int i = 0; i < text.length(); i++) {
            if (text.charAt(i) < least || text.charAt(i) > most) {
                return false;
            }
        }
        return !text.isEmpty();
    }

    /** Returns the fault of a head after which the rest of the connection cannot be trusted, or null if it has none. */
    static @Nullable HttpFault faultOf(HttpRequest head) {
        DecoderResult result = head.decoderResult();
        if (result.cause() instanceof TooLongFrameException) {
            return HttpFault.HEAD_TOO_LARGE;
        }
        return result.isSuccess() && hasClearLength(head) ? null : HttpFault.MALFORMED_HEAD;
    }

    private static boolean hasClearLength(HttpRequest head) {
        HttpHeaders headers = head.headers();
        if (headers.contains(HttpHeaderNames.SEC_WEBSOCKET_KEY1)) {
            return false; // A draft of WebSocket implies a body by this header.
        }
        if (!headers.contains(HttpHeaderNames.TRANSFER_ENCODING)) {
            return true;
        }
        return head.protocolVersion().equals(HttpVersion.HTTP_1_1)
                && String.join(",", headers.getAll(HttpHeaderNames.TRANSFER_ENCODING))
                        .equalsIgnoreCase("chunked");
    }
}
