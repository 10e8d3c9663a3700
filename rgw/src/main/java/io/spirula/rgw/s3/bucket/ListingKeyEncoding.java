package io.spirula.rgw.s3.bucket;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.http.message.UriEncoding;
import io.spirula.rgw.message.QueryParameters;
import io.spirula.rgw.message.S3Exception;
import io.spirula.rgw.xml.XmlWriter;
import java.util.List;

/** Writes the keys and prefixes of a listing, URL-encoded if the request has {@code encoding-type=url}. */
public record ListingKeyEncoding(boolean encoded) {
    public ListingKeyEncoding(QueryParameters query) {
        this(wantsEncoding(query));
    }

    private static boolean wantsEncoding(QueryParameters query) {
        String type = query.get("encoding-type", "");
        if (!type.isEmpty() && !type.equals("url")) {
            throw S3Exception.ofArgument("encoding-type", "The encoding type must be url.");
        }
        return !type.isEmpty();
    }

    /** Writes an object's key. Slashes are encoded, as Ceph's gateway does. */
    public void key(XmlWriter xml, Bytes key) {
        xml.text("Key", key(key));
    }

    Bytes key(Bytes key) {
        return encoded ? Bytes.of(UriEncoding.encode(key)) : key;
    }

    /** Writes a text such as a prefix or a marker. Slashes stay as they are. */
    public void text(XmlWriter xml, String element, String value) {
        xml.text(element, encoded ? UriEncoding.encodePath(value) : value);
    }

    public void commonPrefixes(XmlWriter xml, List<Bytes> prefixes) {
        for (Bytes prefix : prefixes) {
            xml.start("CommonPrefixes");
            text(xml, "Prefix", prefix.utf8());
            xml.end("CommonPrefixes");
        }
    }

    /** Writes the elements Delimiter and EncodingType, each if the request had this parameter. */
    public void options(XmlWriter xml, String delimiter) {
        if (!delimiter.isEmpty()) {
            text(xml, "Delimiter", delimiter);
        }
        if (encoded) {
            xml.text("EncodingType", "url");
        }
    }
}
