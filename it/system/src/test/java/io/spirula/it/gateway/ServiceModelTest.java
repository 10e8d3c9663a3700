package io.spirula.it.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.http.message.UriEncoding;
import io.spirula.it.support.Tier;
import io.spirula.rgw.checksum.ChecksumAlgorithm;
import io.spirula.rgw.s3.S3Fixture;
import io.spirula.rgw.store.Table;
import io.spirula.rgw.store.TableSection;
import java.io.IOException;
import java.lang.reflect.Field;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.core.SdkField;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.core.protocol.MarshallLocation;
import software.amazon.awssdk.core.protocol.MarshallingType;
import software.amazon.awssdk.core.traits.ListTrait;
import software.amazon.awssdk.core.traits.XmlAttributeTrait;
import software.amazon.awssdk.protocols.core.OperationInfo;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.S3Request;

/**
 * Walks the input members of all operations in the AWS SDK's model of S3. A header or a parameter must change the
 * gateway's answer or its stored state. An XML element must be refused, or be named by a parser: documents are stored
 * as they came, so the state proves nothing about them.
 */
@Tag(Tier.CI)
class ServiceModelTest {
    /** The members without an effect, as patterns of "operation member", with the reasons. */
    private static final Map<String, String> HARMLESS = Map.ofEntries(
            Map.entry(".* BucketKeyEnabled", "It only applies to SSE-KMS."),
            Map.entry(".* OptionalObjectAttributes", "No object is ever being restored."),
            Map.entry("CopyObject AnnotationDirective", "No object has annotations."),
            Map.entry("ListParts SSECustomer.*", "The checksums of parts are not encrypted."),
            Map.entry("PutBucketLogging TargetGrants", "Logs stay private, as on upstream Ceph."),
            Map.entry("PutBucketReplication Metrics", "Every replicated bucket has metrics."),
            Map.entry("PutBucketReplication ReplicaModifications", "No version here is a replica."),
            Map.entry(".* SkipDestinationValidation", "No test event is sent."),
            Map.entry("PutObjectLockConfiguration Token", "Locks can be enabled without a token."));

    private static final List<String> VALUES = List.of(
            "probe",
            "requester",
            "true",
            "ENABLED",
            "*",
            "bytes=0-0",
            "Sat, 01 Jan 2000 00:00:00 GMT",
            "Fri, 01 Jan 2100 00:00:00 GMT");
    private static final String LOCK =
            "<Retention><Mode>GOVERNANCE</Mode><RetainUntilDate>2090-01-01T00:00:00Z</RetainUntilDate></Retention>";
    private static final String POLICY = """
            {"Statement": {"Effect": "Deny", "Principal": "*", "Action": "s3:GetObject", "Resource": "*"}}""";
    private static final String LIFECYCLE = """
            <LifecycleConfiguration><Rule><Status>Enabled</Status><Filter/><Expiration><Days>1</Days></Expiration>
            </Rule></LifecycleConfiguration>""";
    private static final String PARTS = """
            <CompleteMultipartUpload><Part><PartNumber>1</PartNumber><ETag>9dd4e461268c8034f5c8564e155c67a6</ETag>
            </Part></CompleteMultipartUpload>""";

    private final Map<String, List<Object>> baselines = new HashMap<>();

    private enum Situation {
        PLAIN,
        STRANGER,
        ENCRYPTED,
        LOCKED
    }

    private record Model(String name, OperationInfo binding, List<SdkField<?>> members) {
        static Model of(Class<?> request) throws ReflectiveOperationException {
            Field binding = Class.forName(request.getName().replace(".model.", ".transform.") + "Marshaller")
                    .getDeclaredField("SDK_OPERATION_BINDING");
            binding.setAccessible(true);
            return new Model(
                    request.getSimpleName().replaceFirst("Request$", ""),
                    (OperationInfo) binding.get(null),
                    ((SdkPojo) request.getMethod("builder").invoke(null)).sdkFields());
        }

        boolean has(String member) {
            return members.stream().anyMatch(field -> field.memberName().equals(member));
        }
    }

    /** One valid request to a new gateway. Gateways are deterministic, so equal requests have equal outcomes. */
    private static final class TrialRequest {
        final S3Fixture s3 = new S3Fixture();
        final Map<String, String> headers = new TreeMap<>();
        final Map<String, String> query = new TreeMap<>();
        final Model model;
        final Situation situation;
        String body;

        TrialRequest(Model model, Situation situation) {
            this.model = model;
            this.situation = situation;
            s3.secure = true;
            s3.send("PUT", "/bucket", "x-amz-bucket-object-lock-enabled", "true");
            s3.sendAs(
                    "alice",
                    "PUT",
                    "/bucket?requestPayment",
                    "<RequestPaymentConfiguration><Payer>Requester</Payer></RequestPaymentConfiguration>");
            encrypt("x-amz-");
            String version = s3.sendAs("alice", "POST", "/bucket/a?uploadId=" + upload(), PARTS, headers())
                    .headers()
                    .get("x-amz-version-id", "");
            String upload = upload();
            if (!model.has("SSECustomerKey")) {
                headers.clear();
            }
            if (situation == Situation.LOCKED) {
                s3.sendAs("alice", "PUT", "/bucket/a?retention", LOCK);
                query.put("versionId", model.has("VersionId") ? version : "");
            }
            if (model.has("UploadId")) {
                query.putAll(Map.of("uploadId", upload, "partNumber", "1"));
            }
            if (model.has("CopySource")) {
                headers.putAll(Map.of("x-amz-copy-source", "bucket/a", "x-amz-metadata-directive", "REPLACE"));
                headers.put("x-amz-tagging-directive", "REPLACE");
                encrypt("x-amz-copy-source-");
            }
            if (model.has("ObjectAttributes")) {
                headers.put("x-amz-object-attributes", "ObjectParts");
            }
            body = switch (model.name) {
                case "CompleteMultipartUpload" -> PARTS;
                case "DeleteObjects" ->
                    "<Delete><Object><Key>a</Key><VersionId>" + version + "</VersionId></Object></Delete>";
                case "PutBucketLifecycleConfiguration" -> LIFECYCLE;
                case "PutBucketPolicy" -> POLICY;
                case "PutObjectLegalHold" -> "<LegalHold><Status>ON</Status></LegalHold>";
                case "PutObjectRetention" -> "<Retention/>";
                case "PutObjectTagging" -> "<Tagging><TagSet/></Tagging>";
                default -> "";
            };
        }

        void encrypt(String prefix) {
            if (situation == Situation.ENCRYPTED) {
                String name = prefix + "server-side-encryption-customer-";
                headers.put(name + "algorithm", "AES256");
                headers.put(name + "key", Base64.getEncoder().encodeToString(new byte[32]));
                headers.put(name + "key-md5", ChecksumAlgorithm.MD5.base64(Bytes.zeros(32)));
            }
        }

        String upload() {
            headers.put("x-amz-checksum-algorithm", "CRC32");
            headers.put("x-amz-acl", "public-read");
            String id = s3.send("POST", "/bucket/a?uploads", headers())
                    .xml("InitiateMultipartUploadResult")
                    .required("UploadId");
            headers.remove("x-amz-checksum-algorithm");
            headers.remove("x-amz-acl");
            s3.sendAs("alice", "PUT", "/bucket/a?partNumber=1&uploadId=" + id, "x", headers());
            return id;
        }

        String[] headers() {
            return headers.entrySet().stream()
                    .flatMap(header -> Stream.of(header.getKey(), header.getValue()))
                    .toArray(String[]::new);
        }

        S3Fixture.Answer send() {
            String bucket = model.name.equals("CreateBucket")
                    ? "/new"
                    : model.has("Bucket") || model.has("DestinationBucket") ? "/bucket" : "";
            String uri = bucket
                    + Objects.toString(model.binding.requestUri(), "")
                            .replace("/{Bucket}", "")
                            .replace("{Key+}", "a");
            StringBuilder target = new StringBuilder(uri.contains("?") ? uri : uri + "?x-id=test");
            query.forEach((name, value) -> target.append("&" + name + "=" + UriEncoding.encode(value)));
            return s3.sendAs(
                    situation == Situation.STRANGER ? "bob" : "alice",
                    model.binding.httpMethod().name(),
                    target.toString(),
                    body,
                    headers());
        }

        List<Object> outcome() {
            Table objects = s3.store.table(Objects.requireNonNull(
                            s3.gateway.buckets().find("", "bucket").join())
                    .table());
            List<Object> outcome = new ArrayList<>(List.of(send().toString()));
            for (Table table : List.of(s3.gateway.metadata().root(), objects)) {
                for (TableSection section : TableSection.values()) {
                    outcome.add(table.scan(section, Bytes.EMPTY, Bytes.EMPTY, 100)
                            .join()
                            .entries());
                }
            }
            return outcome;
        }
    }

    @Test
    void everyMemberTakesEffectOrIsRefusedOrIsHarmless() throws IOException, ReflectiveOperationException {
        Set<Class<?>> requests = Stream.of(S3Client.class.getMethods())
                .flatMap(method -> Stream.of(method.getParameterTypes()))
                .filter(S3Request.class::isAssignableFrom)
                .collect(Collectors.toSet());
        String parsers = parsers();
        Set<String> ignored = new TreeSet<>();
        int served = 0;
        for (Class<?> request : requests) {
            Model model = Model.of(request);
            // WriteGetObjectResponse looks like a form of a wrong type, and gets 412.
            if (Set.of(412, 501)
                    .contains(new TrialRequest(model, Situation.PLAIN).send().status())) {
                continue;
            }
            served++;
            for (SdkField<?> member : model.members) {
                if (member.location() == MarshallLocation.PAYLOAD) {
                    if (member.marshallingType() == MarshallingType.SDK_POJO) {
                        walk(model, member, member.locationName(), "%s", parsers, ignored);
                    }
                } else if (Set.of(MarshallLocation.HEADER, MarshallLocation.QUERY_PARAM)
                                .contains(member.location())
                        && !hasEffect(model, member)) {
                    ignored.add(model.name + " " + member.memberName());
                }
            }
        }

        assertThat(served).isGreaterThan(65);
        assertThat(ignored)
                .filteredOn(member -> HARMLESS.keySet().stream().noneMatch(member::matches))
                .isEmpty();
        assertThat(HARMLESS.keySet()).allMatch(pattern -> ignored.stream().anyMatch(member -> member.matches(pattern)));
    }

    private boolean hasEffect(Model model, SdkField<?> member) {
        for (String value : VALUES) {
            for (Situation situation : Situation.values()) {
                List<Object> without = baselines.computeIfAbsent(
                        model.name + situation, x -> new TrialRequest(model, situation).outcome());
                TrialRequest trial = new TrialRequest(model, situation);
                if (member.location() == MarshallLocation.HEADER) {
                    trial.headers.put(member.locationName().toLowerCase(Locale.ROOT), value);
                } else {
                    trial.query.put(member.locationName(), value);
                }
                if (!trial.outcome().equals(without)) {
                    return true;
                }
            }
        }
        return false;
    }

    /** Sends an element inside of its ancestors, and then its children if the gateway accepts it. */
    private static void walk(
            Model model, SdkField<?> member, String name, String ancestors, String parsers, Set<String> ignored) {
        ListTrait list = member.getTrait(ListTrait.class);
        if (list != null && list.isFlattened()) {
            walk(model, list.memberFieldInfo(), name, ancestors, parsers, ignored);
            return;
        }
        String document = ancestors.formatted("<" + name + ">%s</" + name + ">");
        TrialRequest trial = new TrialRequest(model, Situation.PLAIN);
        trial.body = document.formatted("");
        if (member.containsTrait(XmlAttributeTrait.class) || trial.send().status() == 501) {
            return;
        }
        if (!parsers.contains('"' + name + '"') && ChecksumAlgorithm.named(name.replace("Checksum", "")) == null) {
            ignored.add(model.name + " " + name);
        } else if (list != null) {
            walk(model, list.memberFieldInfo(), list.memberLocationName(), document, parsers, ignored);
        } else if (member.marshallingType() == MarshallingType.SDK_POJO) {
            for (SdkField<?> child : member.constructor().get().sdkFields()) {
                walk(model, child, child.locationName(), document, parsers, ignored);
            }
        }
    }

    private static String parsers() throws IOException {
        StringBuilder text = new StringBuilder();
        try (Stream<Path> files = Files.walk(Path.of("../../rgw/src/main/java"))) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                text.append(Files.readString(file));
            }
        }
        return text.toString();
    }
}
