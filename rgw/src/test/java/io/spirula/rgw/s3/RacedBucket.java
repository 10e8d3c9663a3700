package io.spirula.rgw.s3;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.stream.ByteAccumulator;
import io.spirula.rgw.checksum.ChecksumAlgorithm;
import io.spirula.rgw.crypt.DataKey;
import io.spirula.rgw.storage.Bucket;
import io.spirula.rgw.storage.BucketObjects;
import io.spirula.rgw.storage.ObjectAttributeNames;
import io.spirula.rgw.storage.ObjectListing;
import io.spirula.rgw.storage.ObjectVersion;
import io.spirula.rgw.storage.UploadedPart;
import io.spirula.rgw.storage.Versioning;
import io.spirula.rgw.xml.XmlElement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** A bucket with one key, which two gateways serve. Alice owns it, and its policy allows everything to Bob. */
final class RacedBucket {
    static final String KEY = "/bkt/k";

    /** The data of the key's current version, which is too large for the bucket index. */
    static final String OLD = "o".repeat(17_000);

    /** A source of copies, which never changes. */
    static final String OTHER = "/other/k";

    static final String OPEN_POLICY = """
            {"Statement": [{"Effect": "Allow", "Principal": {"AWS": "arn:aws:iam:::user/bob"}, "Action": "s3:*",
              "Resource": ["arn:aws:s3:::bkt", "arn:aws:s3:::bkt/*"]}]}""";

    final S3Fixture first;
    final S3Fixture second;

    /** The id of the current version. */
    final String versionId;

    /** The path and query of an unfinished upload with the parts "1" and "2". */
    final String upload;

    /** @param rule the action of the bucket's lifecycle rule, which is due */
    RacedBucket(Versioning versioning, String rule) {
        first = new S3Fixture();
        second = new S3Fixture(first);
        put("/other", "");
        first.sendAs("alice", "PUT", OTHER, "c".repeat(17_000), "x-amz-acl", "public-read");
        put("/bkt", "");
        put("/bkt?policy", OPEN_POLICY);
        put(
                "/bkt?lifecycle",
                "<LifecycleConfiguration><Rule><ID>r</ID><Status>Enabled</Status><Prefix/>" + rule
                        + "</Rule></LifecycleConfiguration>");
        if (versioning != Versioning.OFF) {
            put("/bkt?versioning", versioning("Enabled"));
            put(KEY, "noncurrent");
        }
        if (versioning == Versioning.SUSPENDED) {
            put("/bkt?versioning", versioning("Suspended"));
        }
        versionId = put(KEY, OLD).headers().get("x-amz-version-id", "null");
        upload = KEY + "?uploadId="
                + first.send("POST", KEY + "?uploads")
                        .xml("InitiateMultipartUploadResult")
                        .required("UploadId");
        List.of("1", "2").forEach(part -> put(upload + "&partNumber=" + part, part));
        first.now = first.now.plus(Duration.ofDays(100));
        second.now = first.now;
        // The examination of the expired reservations takes a step for each of their ids.
        first.gateway.storage().garbageCollector().collect(false).join();
    }

    /** Creates a copy with gateways of its own. */
    RacedBucket(RacedBucket original) {
        first = original.first.copy();
        second = new S3Fixture(first);
        second.now = first.now;
        versionId = original.versionId;
        upload = original.upload;
    }

    static String versioning(String status) {
        return "<VersioningConfiguration><Status>" + status + "</Status></VersioningConfiguration>";
    }

    static String md5(String data) {
        return ChecksumAlgorithm.MD5.of(Bytes.of(data)).hex();
    }

    private S3Fixture.Answer put(String target, String body) {
        S3Fixture.Answer answer = first.sendAs("alice", "PUT", target, body);
        assertThat(answer.code()).isEmpty();
        return answer;
    }

    /** Empties the bucket, and replaces it by one without a policy. Returns the state that it had. */
    String deleteAndCreateAgain() {
        List<String> before = state();
        XmlElement listing = second.send("GET", "/bkt?versions").xml("ListVersionsResult");
        for (String kind : List.of("Version", "DeleteMarker")) {
            listing.all(kind)
                    .forEach(entry -> second.send("DELETE", KEY + "?versionId=" + entry.required("VersionId")));
        }
        assertThat(second.send("DELETE", "/bkt").code()).isEmpty();
        assertThat(second.send("PUT", "/bkt").code()).isEmpty();
        return before.toString();
    }

    /** Describes all that clients can see, without ids and times. Fails if a version's data cannot be read. */
    List<String> state() {
        Bucket bucket = requireNonNull(second.gateway.buckets().find("", "bkt").join());
        BucketObjects objects = second.gateway.storage().objects(bucket);
        ObjectListing.Query all = ObjectListing.Query.first(Bytes.EMPTY, 100);
        List<String> state = new ArrayList<>(List.of(bucket.versioning() + " "
                + bucket.documents().keySet() + objects.usage().join()));
        for (ObjectListing.Entry entry : objects.listVersions(all).join().entries()) {
            ObjectVersion v = entry.version();
            String data = v.deleteMarker() ? "marker" : data(objects, entry.key(), v);
            state.add(List.<Object>of(
                            v.isNull(),
                            data,
                            v.owner(),
                            v.acl().size(),
                            v.storageClass(),
                            v.headers(),
                            v.attributes().keySet())
                    .toString());
        }
        objects.uploads().list(all).join().uploads().stream()
                .map(entry -> objects.uploads()
                        .parts(entry.key(), entry.upload().id(), 0, 10)
                        .join()
                        .parts())
                .map(parts -> "upload " + parts.stream().map(UploadedPart::etag).toList())
                .sorted()
                .forEach(state::add);
        return state;
    }

    private String data(BucketObjects objects, Bytes key, ObjectVersion version) {
        String wrapped = version.attribute(ObjectAttributeNames.ENCRYPTION_KEY);
        DataKey dataKey = wrapped == null
                ? null
                : second.gateway.keyRing().unwrap(Bytes.ofHex(wrapped)).join();
        Bytes data = objects.read(key, version, dataKey, 0, version.size())
                .thenCompose(source -> ByteAccumulator.all(source, _ -> {}))
                .join();
        return data.size() + " bytes of " + data.slice(0, 1).utf8();
    }
}
