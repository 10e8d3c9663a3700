package io.spirula.common.http;

import io.netty.handler.codec.http.HttpHeaderValidationUtil;
import io.netty.handler.codec.http.HttpHeaders;
import io.spirula.common.http.message.Headers;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Converts response headers to their wire format: canonical capitalization and only valid characters. */
final class ResponseHeaders {
    /**
     * The usual capitalization of the response headers that S3 does not send in lower case. Some clients, such as
     * Fluent Bit, look these headers up case-sensitively.
     */
    private static final Map<String, String> SPELLINGS = Stream.of(
                    "Accept-Ranges",
                    "Access-Control-Allow-Credentials",
                    "Access-Control-Allow-Headers",
                    "Access-Control-Allow-Methods",
                    "Access-Control-Allow-Origin",
                    "Access-Control-Expose-Headers",
                    "Access-Control-Max-Age",
                    "Allow",
                    "Cache-Control",
                    "Content-Disposition",
                    "Content-Encoding",
                    "Content-Language",
                    "Content-Length",
                    "Content-Range",
                    "Content-Security-Policy",
                    "Content-Type",
                    "Date",
                    "ETag",
                    "Expires",
                    "Last-Modified",
                    "Location",
                    "Referrer-Policy",
                    "Retry-After",
                    "Set-Cookie",
                    "Vary",
                    "WWW-Authenticate")
            .collect(Collectors.toUnmodifiableMap(name -> name.toLowerCase(Locale.ROOT), name -> name));

    private ResponseHeaders() {}

    /** Adds all headers whose names HTTP allows. */
    static void copy(Headers headers, HttpHeaders sent) {
        headers.forEach((name, value) -> {
            if (HttpHeaderValidationUtil.validateToken(name) < 0) {
                sent.add(SPELLINGS.getOrDefault(name, name), valid(value));
            }
        });
    }

    /**
     * Returns a value that HTTP allows. Values from forms, queries and documents may contain any character: control
     * characters become blanks, and a text that is not encoded yet is sent in UTF-8.
     */
    private static String valid(String value) {
        for (int i = 0; i < value.length(); i++) {
            char c = value.charAt(i);
            if (c > 0xff) {
                return valid(Headers.encode(value));
            }
            if (c < ' ' && c != '\t' || c == 0x7f) {
                return valid(value.replaceAll("\\p{Cntrl}", " "));
            }
        }
        return value.trim();
    }
}
