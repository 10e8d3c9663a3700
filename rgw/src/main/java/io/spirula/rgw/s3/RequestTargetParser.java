package io.spirula.rgw.s3;

import io.spirula.common.encoding.Bytes;
import io.spirula.rgw.message.Request;
import io.spirula.rgw.message.RequestText;
import io.spirula.rgw.operation.RequestTarget;
import java.util.List;
import java.util.Locale;

/**
 * Finds the bucket and the key of a request. The bucket is the first part of the path, or the part of the host name
 * before one of the gateway's own names.
 *
 * @param domains the gateway's host names (Ceph's rgw_dns_name), in lower case
 * @param websites the domains of static website endpoints (Ceph's rgw_dns_s3website_name)
 */
public record RequestTargetParser(List<String> domains, List<String> websites) {
    /** Returns the bucket that the header Host names, or an empty string. */
    public String bucketOfHost(Request request) {
        return bucket(request, domains);
    }

    /** Returns the bucket whose website a browser visits, or an empty string. */
    String bucketOfWebsite(Request request) {
        return bucket(request, websites);
    }

    /** Returns whether the header Host names a bucket or its website, so that the whole path is a key. */
    public boolean hasBucketInHost(Request request) {
        return !bucketOfHost(request).isEmpty() || !bucketOfWebsite(request).isEmpty();
    }

    private static String bucket(Request request, List<String> domains) {
        if (domains.isEmpty()) {
            return "";
        }
        String host = request.headers().get("host", "").toLowerCase(Locale.ROOT);
        int port = host.lastIndexOf(':');
        if (port > host.lastIndexOf(']')) {
            host = host.substring(0, port);
        }
        int longest = 0; // One of the names may end with another.
        for (String domain : domains) {
            if (host.equals(domain)) {
                return "";
            }
            if (host.endsWith("." + domain)) {
                longest = Math.max(longest, domain.length());
            }
        }
        return longest == 0 ? "" : host.substring(0, host.length() - longest - 1);
    }

    /**
     * Returns the tenant, bucket, key and version ID that a request addresses.
     *
     * @param sendersTenant the tenant of a bucket's name without a colon, see {@link RequestTarget#of}
     */
    public RequestTarget target(Request request, String sendersTenant) {
        String bucket = bucketOfHost(request);
        String path = request.path().startsWith("/") ? request.path().substring(1) : request.path();
        String key = path;
        if (bucket.isEmpty()) {
            int slash = path.indexOf('/');
            bucket = RequestText.decode(slash < 0 ? path : path.substring(0, slash), false);
            key = slash < 0 ? "" : path.substring(slash + 1);
        }
        String version = request.query().get("versionId", "");
        return RequestTarget.of(
                sendersTenant, bucket, Bytes.of(RequestText.decode(key, false)), version.isEmpty() ? null : version);
    }

    /** Moves a target that was parsed before the authentication to the sender's tenant, unless it names a tenant. */
    RequestTarget inTenant(RequestTarget parsed, Request request, String sendersTenant) {
        return sendersTenant.isEmpty()
                ? parsed
                : new RequestTarget(
                        target(request, sendersTenant).tenant(), parsed.bucket(), parsed.key(), parsed.versionId());
    }

    /** Returns the name of a request's bucket, with the tenant and a colon if the request names one. */
    String bucketAsWritten(Request request) {
        RequestTarget target = target(request, ":"); // No request can name this tenant.
        return target.tenant().equals(":") ? target.bucket() : target.tenant() + ":" + target.bucket();
    }
}
