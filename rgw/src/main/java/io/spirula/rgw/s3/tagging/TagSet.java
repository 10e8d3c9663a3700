package io.spirula.rgw.s3.tagging;

import io.spirula.common.http.message.Headers;
import io.spirula.common.http.message.UriEncoding;
import io.spirula.rgw.message.QueryParameters;
import io.spirula.rgw.message.S3Error;
import io.spirula.rgw.storage.ObjectAttributeNames;
import io.spirula.rgw.xml.XmlElement;
import io.spirula.rgw.xml.XmlWriter;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The tags of an object or a bucket, in the order of their keys. */
public record TagSet(SortedMap<String, String> tags) {
    /** The most tags that an object can have. */
    public static final int OBJECT_MAX = 10;
    /** The most tags that a bucket can have. */
    static final int BUCKET_MAX = 50;

    private static final int KEY_MAX = 128;
    private static final int VALUE_MAX = 256;

    /** Parses the header x-amz-tagging of an object, which has the form of a query. Fails with InvalidTag. */
    public static TagSet ofHeader(String header) {
        TagSet set = new TagSet(new TreeMap<>());
        new QueryParameters(Headers.decode(header)).all().forEach(tag -> set.add(tag.name(), tag.value(), OBJECT_MAX));
        return set;
    }

    /** Reads a document whose root element is Tagging. Fails with InvalidTag or MalformedXML. */
    public static TagSet of(XmlElement tagging, int max) {
        XmlElement list = tagging.child("TagSet", "The element Tagging lacks TagSet.");
        return ofList(list, max);
    }

    /** Reads an element whose children are tags. */
    static TagSet ofList(XmlElement list, int max) {
        TagSet set = new TagSet(new TreeMap<>());
        for (XmlElement tag : list.all("Tag")) {
            XmlElement key = tag.child("Key");
            XmlElement value = tag.child("Value");
            if (key == null || value == null) {
                throw XmlElement.malformed("A tag needs a key and a value.");
            }
            set.add(key.text(), value.text(), max);
        }
        return set;
    }

    private void add(String key, String value, int max) {
        if (key.isEmpty() || key.codePointCount(0, key.length()) > KEY_MAX) {
            throw S3Error.INVALID_TAG.exception("A tag's key must have 1 to " + KEY_MAX + " characters.");
        }
        if (value.codePointCount(0, value.length()) > VALUE_MAX) {
            throw S3Error.INVALID_TAG.exception("A tag's value can have up to " + VALUE_MAX + " characters.");
        }
        if (tags.put(key, value) != null) {
            throw S3Error.INVALID_TAG.exception("Two tags have the same key.").with("TagKey", key);
        }
        if (tags.size() > max) {
            throw S3Error.INVALID_TAG.exception("There can be up to " + max + " tags.");
        }
    }

    /** Returns the value of {@link ObjectAttributeNames#TAGS}, which is null if there are no tags. */
    public @Nullable String attribute() {
        return tags.isEmpty()
                ? null
                : tags.entrySet().stream()
                        .map(tag -> UriEncoding.encode(tag.getKey()) + "=" + UriEncoding.encode(tag.getValue()))
                        .collect(Collectors.joining("&"));
    }

    XmlWriter toXml() {
        XmlWriter xml = XmlWriter.s3("Tagging").start("TagSet");
        tags.forEach((key, value) ->
                xml.start("Tag").text("Key", key).text("Value", value).end("Tag"));
        return xml.end("TagSet").end("Tagging");
    }
}
