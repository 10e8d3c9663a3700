package io.spirula.rgw.s3.object;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.http.message.Headers;
import io.spirula.common.http.message.Response;
import io.spirula.common.http.message.UriEncoding;
import io.spirula.rgw.auth.AuthenticatedRequest;
import io.spirula.rgw.message.Request;
import io.spirula.rgw.operation.NotificationEventResolver;
import io.spirula.rgw.operation.RequestContext;
import io.spirula.rgw.operation.S3Operation;
import io.spirula.rgw.operation.XmlResponses;
import io.spirula.rgw.s3.encryption.ServerSideEncryption;
import io.spirula.rgw.s3.tagging.TagSet;
import io.spirula.rgw.storage.EncryptionKeys;
import io.spirula.rgw.storage.ObjectVersion;
import io.spirula.rgw.xml.RequestXmlSchema;
import io.spirula.rgw.xml.XmlElement;
import io.spirula.rgw.xml.XmlWriter;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Stores an object that a browser sends with a form. */
public final class PostObject implements S3Operation {
    /** The HTTP request headers that form fields cannot override. */
    private static final List<String> KEPT = List.of(
            "host",
            "origin",
            "access-control-request-method",
            "referer",
            "user-agent",
            NotificationEventResolver.REQUEST_ID);

    /**
     * Converts an authenticated POST form upload to the equivalent PutObject request, by mapping the form's fields to
     * headers.
     *
     * @param form the form, whose fields are its request's headers
     * @param request the request that contains the form
     */
    public static AuthenticatedRequest asUpload(AuthenticatedRequest form, Request request) {
        Headers headers = new Headers();
        form.request().headers().forEach((name, value) -> {
            switch (name) {
                case "acl" -> headers.add("x-amz-acl", value);
                case "tagging" -> {
                    XmlElement tags = RequestXmlSchema.parse(Bytes.of(value), "Tagging");
                    String text = TagSet.of(tags, TagSet.OBJECT_MAX).attribute();
                    headers.add("x-amz-tagging", text == null ? "" : text);
                }
                case "key" -> headers.add(name, value);
                case "success_action_redirect", "redirect" ->
                    headers.add(name, UriEncoding.toAscii(Headers.encode(value)));
                default -> headers.add(name, Headers.encode(value));
            }
        });
        for (String name : KEPT) {
            headers.remove(name);
            request.headers().all(name).forEach(value -> headers.add(name, value));
        }
        Request upload = request.withHeaders(headers).withBody(form.request().body());
        return new AuthenticatedRequest(
                form.user(), form.accessKey(), form.sessionToken(), form.type(), upload, form.length(), form.trailer());
    }

    private final EncryptionKeys keys;

    public PostObject(EncryptionKeys keys) {
        this.keys = keys;
    }

    @Override
    public CompletableFuture<Response> run(RequestContext call) {
        PutObject.checkKey(call.key());
        return PutObject.store(keys, call)
                .thenApply(version -> PutObject.describe(
                        ServerSideEncryption.writeContext(respond(call, version), version.attributes())
                                .with("etag", XmlResponses.quoted(version.etag())),
                        call,
                        version));
    }

    private static Response respond(RequestContext call, ObjectVersion version) {
        Headers form = call.headers();
        String bucket = call.bucket().name();
        String key = call.key().utf8();
        String etag = XmlResponses.quoted(version.etag());
        String redirect = form.get("success_action_redirect", form.get("redirect", ""));
        if (isWebAddress(redirect)) {
            return Response.of(303)
                    .with(
                            "location",
                            redirect + (redirect.contains("?") ? "&" : "?") + "bucket=" + UriEncoding.encode(bucket)
                                    + "&key=" + UriEncoding.encode(key) + "&etag=" + UriEncoding.encode(etag));
        }
        String location = call.request().url().replaceFirst("/$", "") + "/" + UriEncoding.encodePath(key);
        String status = form.get("success_action_status", "");
        if (!status.equals("201")) {
            return Response.of(status.equals("200") ? 200 : 204).with("location", location);
        }
        XmlWriter xml = new XmlWriter()
                .start("PostResponse")
                .text("Location", location)
                .text("Bucket", bucket)
                .text("Key", key)
                .text("ETag", etag)
                .end("PostResponse");
        return Response.of(201, "application/xml", xml.toBytes()).with("location", location);
    }

    /** Returns whether a success_action_redirect value is an HTTP or HTTPS URL. S3 ignores other values. */
    private static boolean isWebAddress(String text) {
        try {
            URI uri = new URI(text);
            return uri.getHost() != null && ("http".equals(uri.getScheme()) || "https".equals(uri.getScheme()));
        } catch (URISyntaxException e) {
            return false;
        }
    }
}
