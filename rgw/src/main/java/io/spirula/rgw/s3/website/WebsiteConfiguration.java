package io.spirula.rgw.s3.website;

import io.spirula.rgw.message.S3Error;
import io.spirula.rgw.xml.XmlElement;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The configuration of a bucket that is served as a website.
 *
 * @param all the RedirectAllRequestsTo target; null if the bucket serves its own objects
 * @param index the suffix of the index document, appended to keys that end with a slash
 * @param error the key of the page for errors, or null
 */
record WebsiteConfiguration(
        @Nullable Redirect all, String index, @Nullable String error, List<RoutingRule> rules) {
    private static final int MAX_RULES = 50;

    static WebsiteConfiguration of(XmlElement document) {
        XmlElement all = document.child("RedirectAllRequestsTo");
        if (all != null) {
            if (document.children().size() > 1) {
                throw XmlElement.malformed("RedirectAllRequestsTo excludes all other settings.");
            }
            all.required("HostName");
            return new WebsiteConfiguration(Redirect.of(all), "", null, List.of());
        }
        XmlElement indexDocument = S3Error.INVALID_ARGUMENT.throwIfNull(
                document.child("IndexDocument"), "A website needs an index document.");
        String index = indexDocument.required("Suffix");
        if (index.isEmpty() || index.contains("/")) {
            throw S3Error.INVALID_ARGUMENT.exception("The index document's suffix must be a name without slash.");
        }
        XmlElement errorDocument = document.child("ErrorDocument");
        List<XmlElement> list = document.path("RoutingRules").all("RoutingRule");
        if (list.size() > MAX_RULES) {
            throw S3Error.INVALID_REQUEST.exception("A website can have up to " + MAX_RULES + " routing rules.");
        }
        return new WebsiteConfiguration(
                null,
                index,
                errorDocument == null ? null : errorDocument.required("Key"),
                list.stream().map(RoutingRule::of).toList());
    }

    /** Returns the first routing rule that matches a key and an HTTP error status (0 for none), or null. */
    @Nullable
    RoutingRule rule(String key, int error) {
        for (RoutingRule rule : rules) {
            if (key.startsWith(rule.prefix()) && rule.error() == error) {
                return rule;
            }
        }
        return null;
    }
}
