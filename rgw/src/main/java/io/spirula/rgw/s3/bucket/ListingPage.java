package io.spirula.rgw.s3.bucket;

import io.spirula.common.encoding.Bytes;
import io.spirula.rgw.operation.OwnerDisplayNames;
import io.spirula.rgw.storage.ObjectListing;
import io.spirula.rgw.storage.UserRegistry;
import io.spirula.rgw.store.TableRevision;
import io.spirula.rgw.xml.XmlWriter;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * A page of a list of objects, ready to be sent.
 *
 * @param xml the document from its first entry on
 * @param count the number of entries and common prefixes
 * @param last the last key or common prefix
 */
record ListingPage(
        Bytes xml, int count, boolean truncated, Bytes last, OwnerDisplayNames owners, Set<TableRevision> revisions) {
    private static final Bytes BEFORE_KEY = Bytes.of("<Contents><Key>");
    private static final Bytes BEFORE_TIME = Bytes.of("</Key><LastModified>");
    private static final Bytes AFTER_TIME = Bytes.of("</LastModified>");
    private static final Bytes END = Bytes.of("</Contents>");

    /** The listing parameters that determine a page. Serves as the key of the {@link ListingCache}. */
    record PageKey(String bucketId, ObjectListing.Query range, ListingKeyEncoding text, boolean withOwner) {
        /**
         * Returns the cache key of the next listing page, given the last object key or common prefix of the current
         * page.
         */
        PageKey behind(Bytes last) {
            return new PageKey(bucketId, range.nextPage(last.compact()), text, withOwner);
        }
    }

    static ListingPage of(PageKey selection, ObjectListing listing, OwnerDisplayNames owners) {
        XmlWriter xml = XmlWriter.fragment().reserve(ListObjects.expectedBytes(listing, selection.withOwner));
        for (ObjectListing.Entry entry : listing.entries()) {
            write(xml, selection, entry, owners);
        }
        selection.text.commonPrefixes(xml, listing.prefixes());
        return new ListingPage(
                xml.end("ListBucketResult").toBytes(),
                listing.entries().size() + listing.prefixes().size(),
                listing.truncated(),
                listing.last().compact(),
                owners,
                listing.revisions());
    }

    private static void write(XmlWriter xml, PageKey selection, ObjectListing.Entry entry, OwnerDisplayNames owners) {
        xml.raw(BEFORE_KEY).value(selection.text.key(entry.key()));
        xml.raw(BEFORE_TIME).value(entry.summary().modified()).raw(AFTER_TIME);
        ListObjects.describe(xml, entry.summary());
        if (selection.withOwner) {
            owners.write(xml, "Owner", entry.summary().owner().utf8());
        }
        xml.raw(END);
    }

    /** Returns whether the page would be the same if it were read now. */
    CompletableFuture<Boolean> isCurrent(UserRegistry users) {
        CompletableFuture<Boolean> current = owners.areCurrent(users);
        for (TableRevision revision : revisions) {
            current = current.thenCombine(revision.isCurrent(), Boolean::logicalAnd);
        }
        return current;
    }
}
