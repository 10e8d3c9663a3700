package io.spirula.rgw.s3.website;

import io.spirula.common.http.message.Response;
import io.spirula.common.http.message.UriEncoding;
import io.spirula.rgw.message.Request;
import io.spirula.rgw.message.S3Error;
import io.spirula.rgw.xml.XmlElement;
import org.jspecify.annotations.Nullable;

/**
 * An element Redirect or RedirectAllRequestsTo of a website's configuration. Parts that are null stay as in the
 * request.
 *
 * @param prefix replaces the prefix that the rule's condition names
 * @param key replaces the whole key
 */
record Redirect(
        @Nullable String protocol,
        @Nullable String host,
        @Nullable String prefix,
        @Nullable String key,
        int status) {
    static Redirect of(XmlElement element) {
        String protocol = element.value("Protocol");
        if (protocol != null && !protocol.equals("http") && !protocol.equals("https")) {
            throw S3Error.INVALID_REQUEST.exception("Invalid protocol, protocol can be http or https.");
        }
        String status = element.value("HttpRedirectCode");
        if (status != null && !status.matches("30[1-8]")) {
            throw S3Error.INVALID_REQUEST.exception("The redirect code must be from 301 to 308.");
        }
        Redirect redirect = new Redirect(
                protocol,
                element.value("HostName"),
                element.value("ReplaceKeyPrefixWith"),
                element.value("ReplaceKeyWith"),
                status == null ? 301 : Integer.parseInt(status));
        if (redirect.prefix != null && redirect.key != null) {
            throw S3Error.INVALID_REQUEST.exception(
                    "A redirect can replace either the key or its prefix, and not both.");
        }
        return redirect;
    }

    /** Returns the response that sends a browser to the new address. */
    Response respond(Request request, String requestedKey, String matchedPrefix) {
        String target = key != null
                ? key
                : prefix != null ? prefix + requestedKey.substring(matchedPrefix.length()) : requestedKey;
        String scheme = protocol != null ? protocol : request.secure() ? "https" : "http";
        String address = host != null ? host : request.headers().get("host", "");
        return Response.of(status).with("location", scheme + "://" + address + "/" + UriEncoding.encodePath(target));
    }
}
