package io.spirula.common.http;

/** A reason for which the server refuses a request or gives up on its body. Each protocol has its own error for it. */
public enum HttpFault {
    MALFORMED_HEAD,
    HEAD_TOO_LARGE,
    TOO_MANY_CONNECTIONS,
    MALFORMED_CHUNKS,
    SLOW_BODY,
    INCOMPLETE_BODY
}
