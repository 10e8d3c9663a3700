package io.spirula.rgw.lifecycle;

import io.spirula.common.encoding.Bytes;
import io.spirula.rgw.message.S3Error;
import io.spirula.rgw.storage.ObjectVersion;
import io.spirula.rgw.xml.XmlElement;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The filter of a lifecycle rule. An object matches if all conditions hold.
 *
 * @param above objects must be larger than this number of bytes
 * @param below objects must be smaller than this number of bytes
 */
record LifecycleFilter(Bytes prefix, Map<String, String> tags, long above, long below) {
    /** Returns whether the filter has conditions besides the prefix. */
    boolean dependsOnVersion() {
        return !tags.isEmpty() || dependsOnSize();
    }

    boolean dependsOnSize() {
        return above >= 0 || below < Long.MAX_VALUE;
    }

    boolean matches(Bytes key, ObjectVersion version, Map<String, String> versionTags) {
        if (!key.startsWith(prefix) || version.size() <= above || version.size() >= below) {
            return false;
        }
        return tags.isEmpty() || versionTags.entrySet().containsAll(tags.entrySet());
    }

    /**
     * Parses the Filter element of a lifecycle rule, or the legacy Prefix element. Conditions outside the And element
     * also apply, as in Ceph.
     */
    static LifecycleFilter of(XmlElement rule) {
        XmlElement filter = rule.child("Filter");
        XmlElement prefix = rule.child("Prefix");
        if (filter == null && prefix != null) {
            return new LifecycleFilter(Bytes.of(prefix.text()), Map.of(), -1, Long.MAX_VALUE);
        }
        if (filter == null || prefix != null) {
            throw XmlElement.malformed("A rule needs either Filter or Prefix.");
        }
        List<String> prefixes = new ArrayList<>();
        Map<String, String> tags = new HashMap<>();
        long above = -1;
        long below = Long.MAX_VALUE;
        for (XmlElement source : List.of(filter, filter.path("And"))) {
            prefixes.add(source.path("Prefix").text());
            S3Error.MALFORMED_XML.throwUnless(source.text().isBlank(), "A filter has only elements.");
            for (XmlElement tag : source.all("Tag")) {
                String other = tags.put(tag.exact("Key"), tag.exact("Value"));
                S3Error.INVALID_REQUEST.throwIf(
                        other != null && !other.equals(tag.exact("Value")), "No object has two values for one tag.");
            }
            above = Math.max(above, source.number("ObjectSizeGreaterThan", 18, -1));
            below = Math.min(below, source.number("ObjectSizeLessThan", 18, Long.MAX_VALUE));
        }
        String longest = "";
        for (String next : prefixes) {
            if (!next.startsWith(longest) && !longest.startsWith(next)) {
                throw XmlElement.malformed("No object has both prefixes of the filter.");
            }
            longest = next.length() > longest.length() ? next : longest;
        }
        return new LifecycleFilter(Bytes.of(longest), tags, above, below);
    }
}
