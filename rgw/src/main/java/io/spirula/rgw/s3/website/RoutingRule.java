package io.spirula.rgw.s3.website;

import io.spirula.rgw.message.S3Error;
import io.spirula.rgw.xml.XmlElement;

/**
 * A rule that redirects requests for some keys.
 *
 * @param prefix the prefix of the keys
 * @param error the status that the object's response must have; 0 if the rule applies before the object is read
 */
record RoutingRule(String prefix, int error, Redirect redirect) {
    static RoutingRule of(XmlElement rule) {
        XmlElement redirect = rule.child("Redirect", "A routing rule needs a redirect.");
        XmlElement condition = rule.path("Condition");
        String prefix = condition.value("KeyPrefixEquals");
        String error = condition.value("HttpErrorCodeReturnedEquals");
        if (error != null && !error.matches("[45][0-9][0-9]")) {
            throw S3Error.INVALID_REQUEST.exception("The error code of a condition must be from 400 to 599.");
        }
        return new RoutingRule(
                prefix == null ? "" : prefix, error == null ? 0 : Integer.parseInt(error), Redirect.of(redirect));
    }
}
