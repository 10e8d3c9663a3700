package io.spirula.rgw.s3.tagging;

import io.spirula.rgw.message.S3Error;
import io.spirula.rgw.operation.BucketXmlConfiguration;
import io.spirula.rgw.xml.XmlElement;
import org.jspecify.annotations.Nullable;

/** Validates and stores the tags of buckets. */
public final class BucketTagging {
    public static final BucketXmlConfiguration DOCUMENT = new BucketXmlConfiguration(
            "tagging", "Tagging", S3Error.NO_SUCH_TAG_SET, tagging -> TagSet.of(tagging, TagSet.BUCKET_MAX));

    private BucketTagging() {}

    /** Returns the document for the element Tags of a new bucket's configuration, or null if it has no tags. */
    public static @Nullable String ofNewBucket(XmlElement configuration) {
        XmlElement tags = configuration.child("Tags");
        return tags == null || tags.children().isEmpty()
                ? null
                : BucketXmlConfiguration.checked(
                        TagSet.ofList(tags, TagSet.BUCKET_MAX).toXml().toBytes().utf8(), DOCUMENT.root());
    }
}
