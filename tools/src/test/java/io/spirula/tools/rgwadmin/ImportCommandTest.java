package io.spirula.tools.rgwadmin;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.http.message.Headers;
import io.spirula.common.http.message.UriEncoding;
import io.spirula.it.support.Tier;
import io.spirula.rgw.checksum.ChecksumAlgorithm;
import io.spirula.rgw.crypt.EncryptAllRecord;
import io.spirula.rgw.keyring.KeyRing;
import io.spirula.rgw.storage.GatewayMetadata;
import io.spirula.rgw.store.RowCompareAndSet;
import io.spirula.rgw.xml.XmlElement;
import io.spirula.tools.rgwadmin.TestGateway.Reply;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Imports from a gateway that imitates the habits and the failures of other servers. */
@Timeout(120)
@Tag(Tier.CI)
class ImportCommandTest {
    private static final String LARGE = "0123456789".repeat(60_000);
    private static final String ENCRYPTED = "x-amz-server-side-encryption: AES256";
    private static final String COMPLIANCE = "x-amz-object-lock-mode: COMPLIANCE";
    private static final String UNTIL = "x-amz-object-lock-retain-until-date: 2099-01-01T00:00:00Z";

    private final TestGateway source = new TestGateway();
    private final TestGateway target = new TestGateway();

    ImportCommandTest() throws IOException {
        source.put("/bkt", "");
    }

    @AfterEach
    void theSourceWasOnlyRead() {
        source.close();
        target.close();
        assertThat(source.methods).isSubsetOf("GET", "HEAD");
    }

    private String run(String... options) {
        return target.admin("bucket import --uid=anna --url=" + source.url() + " " + String.join(" ", options));
    }

    private void versioning(String status) {
        source.put(
                "/bkt?versioning",
                "<VersioningConfiguration><Status>" + status + "</Status></VersioningConfiguration>");
    }

    private void enableLocks() {
        versioning("Enabled");
        source.put(
                "/bkt?object-lock",
                "<ObjectLockConfiguration><ObjectLockEnabled>Enabled</ObjectLockEnabled></ObjectLockConfiguration>");
    }

    private static String tags(String value) {
        return "<Tagging><TagSet><Tag><Key>k</Key><Value>" + value + "</Value></Tag></TagSet></Tagging>";
    }

    private void putInParts(String path, String... headers) {
        putInParts(path, List.of(LARGE.repeat(9), "end"), headers);
    }

    private void putInParts(String path, List<String> data, String... headers) {
        String started = source.ok("POST", path + "?uploads", "", headers).body();
        String upload = path + "?uploadId=" + started.replaceAll("(?s).*<UploadId>|</UploadId>.*", "");
        StringBuilder parts = new StringBuilder("<CompleteMultipartUpload>");
        for (int number = 1; number <= data.size(); number++) {
            Headers part = source.ok("PUT", upload + "&partNumber=" + number, data.get(number - 1))
                    .headers();
            String crc = part.get("x-amz-checksum-crc32");
            parts.append("<Part><PartNumber>%d</PartNumber><ETag>%s</ETag>%s</Part>"
                    .formatted(
                            number, part.get("etag"), crc == null ? "" : "<ChecksumCRC32>" + crc + "</ChecksumCRC32>"));
        }
        source.ok("POST", upload, parts + "</CompleteMultipartUpload>");
    }

    /** Changes the source's answers to the requests whose path and query contain a text. */
    private void alter(String part, UnaryOperator<Reply> change) {
        source.quirk = (request, server) ->
                request.contains(part) ? change.apply(server.apply(request)) : server.apply(request);
    }

    /** Returns the listing, and the headers, data and tags of each version. */
    private static List<String> contents(TestGateway side) {
        String listing = side.get("/bkt?versions&encoding-type=url");
        List<String> all = new ArrayList<>(List.of(listing));
        for (XmlElement version :
                XmlElement.parse(Bytes.of(listing), "ListVersionsResult").all("Version")) {
            String path = "/bkt/" + version.exact("Key") + "?versionId=" + version.exact("VersionId");
            Reply reply = side.ok("GET", path, "", "x-amz-checksum-mode: ENABLED");
            all.add(reply.headers().remove("date").remove("x-amz-request-id") + " "
                    + reply.body().hashCode() + side.get(path + "&tagging"));
        }
        return all;
    }

    /** Returns the list to which the source adds each request from now on. */
    private List<String> recordRequests() {
        List<String> requests = new CopyOnWriteArrayList<>();
        TestGateway.Quirk before = source.quirk;
        source.quirk = (request, server) -> {
            requests.add(request);
            return before.answer(request, server);
        };
        return requests;
    }

    private void assertImportsEqually(String counts, String... options) {
        assertThat(run(options)).contains("bkt: " + counts).endsWith("= 0");
        assertThat(contents(target)).isEqualTo(contents(source));
    }

    /** Reported for mc mirror: minio/mc issues 3717 (tags) and 2881 (times). */
    @Test
    void versionsKeepTheirIdsTimesAndMetadata() {
        source.put("/bkt/a", "null version");
        enableLocks();
        source.put("/bkt/a", LARGE, ENCRYPTED, COMPLIANCE, UNTIL, "x-amz-tagging: a=b%20c");
        source.ok("DELETE", "/bkt/a", "");
        source.put(
                "/bkt/a",
                "x",
                "x-amz-meta-name: " + Headers.encode("Käse"),
                "x-amz-storage-class: STANDARD_IA",
                "x-amz-object-lock-legal-hold: ON",
                "x-amz-checksum-sha1: " + ChecksumAlgorithm.SHA1.base64(Bytes.of("x")));
        assertImportsEqually("4 copied");
        assertImportsEqually("0 copied, 0 updated, 4 unchanged");
    }

    /** Ceph 16.2.15 does this after the removal of an object's tags. */
    @Test
    void anObjectThatIsListedWithoutItsEtagKeepsIt() {
        source.put("/bkt/a", "data");
        alter("prefix=", reply -> reply.with(reply.body().replaceAll("<ETag>[^<]*", "<ETag>")));
        assertImportsEqually("1 copied");
        assertImportsEqually("0 copied, 0 updated, 1 unchanged");
    }

    /** Reported in rclone issue 56: the ETag of a multipart object is no MD5 of its data. */
    @Test
    void aMultipartObjectKeepsItsPartsAndItsEtag() {
        putInParts("/bkt/a", ENCRYPTED, "x-amz-checksum-algorithm: CRC32", "x-amz-tagging: a=b");
        assertThat(run()).contains("; verified\n");
        assertThat(contents(target)).isEqualTo(contents(source));
        assertThat(target.get("/bkt/a?partNumber=2")).isEqualTo("end");
    }

    /** Reported in minio/mc issues 2612 (directory markers), 2686 (a.b beside a/) and 5230 (a beside a/b). */
    @Test
    void keysAreNotPaths() {
        Stream.of("a", "a/", "a/b", "a.b", "/a//b", "../a", "a/./b", "a b+c%20?#&", "日本\n\1")
                .forEach(key -> source.put("/bkt/" + UriEncoding.encodePath(key), UriEncoding.encode(key)));
        source.quirk = (request, server) -> server.apply(request + (request.contains("prefix") ? "&max-keys=2" : ""));
        assertThat(run("--prefix=a/")).contains("3 copied", "; verified\n");
        assertImportsEqually("6 copied");
        assertImportsEqually("0 copied, 0 updated, 9 unchanged");
    }

    /** Reported in rclone issues 353 and 8137: the HTTP client has decompressed the data. */
    @Test
    void encodedDataIsNotDecoded() {
        source.put("/bkt/a", "stays as it is", "content-encoding: gzip");
        assertImportsEqually("1 copied");
    }

    /** Reported in rclone issue 4912, for MinIO with compression. */
    @Test
    void dataWhoseEtagIsNoMd5IsReadTwice() {
        source.put("/bkt/a", "data");
        alter("/bkt/a?", reply -> reply.with("DATA"));
        assertThat(run()).contains("'a': its ETag is not the MD5", "8 B in").endsWith("= 0");
    }

    /** Reported in minio/minio pull request 11536. */
    @Test
    void aListingMayRepeatItsMarker() {
        versioning("Enabled");
        Stream.of("a", "b", "c").forEach(key -> source.put("/bkt/" + key, key));
        source.quirk = (request, server) -> server.apply(
                !request.contains("versions")
                        ? request
                        : request.replaceFirst("key-marker=b.*", "key-marker=a") + "&max-keys=2");
        assertImportsEqually("3 copied, 0 updated, 0 unchanged");
    }

    @ParameterizedTest
    @CsvSource({"0, 2", "0, 1000", "-1, 1000", "1, 2"})
    void theOrderSurvivesEqualTimesPagesAndGaps(int secondsBetween, int pageSize) {
        versioning("Enabled");
        TestGateway.Quirk paged = (request, server) ->
                server.apply(request + (request.contains("versions") ? "&max-keys=" + pageSize : ""));
        for (int round = 0; round < 2; round++) {
            List<String> ids = new ArrayList<>();
            for (int i = 0; i < 5; i++) {
                source.time = source.time.plusSeconds(secondsBetween);
                ids.add(source.put("/bkt/a", "version " + i));
            }
            source.quirk = (request, server) ->
                    request.endsWith("versionId=" + ids.get(2)) || request.endsWith("versionId=" + ids.get(4))
                            ? Reply.of(400)
                            : paged.answer(request, server);
            assertThat(run()).contains("3 copied", "2 failed").endsWith("= 1");
            source.quirk = paged;
            assertImportsEqually("2 copied");
        }
    }

    @Test
    void deleteMarkersThatAreListedApartFindTheirPlace() {
        versioning("Enabled");
        for (String method : List.of("PUT", "DELETE", "PUT")) {
            source.time = source.time.plusSeconds(1);
            source.ok(method, "/bkt/a", "");
        }
        alter(
                "versions",
                reply -> reply.with(
                        reply.body().replaceFirst("(<DeleteMarker>.*</DeleteMarker>)(<Version>.*</Version>)", "$2$1")));
        assertImportsEqually("3 copied");
    }

    @Test
    void clientsUseTheKeptIds() {
        versioning("Enabled");
        List<String> ids =
                Stream.of("0", "1", "2").map(data -> source.put("/bkt/a", data)).toList();
        assertImportsEqually("3 copied");
        assertThat(target.get("/bkt?versions&key-marker=a&version-id-marker=" + ids.get(1)))
                .containsOnlyOnce("<Version>")
                .contains(ids.getFirst());
        for (TestGateway side : List.of(source, target)) {
            side.put("/bkt/a?tagging&versionId=" + ids.get(0), tags("old"));
            side.ok("DELETE", "/bkt/a?versionId=" + ids.get(1), "");
            side.ok("DELETE", "/bkt/a?versionId=" + ids.get(2), "");
        }
        assertThat(contents(target)).isEqualTo(contents(source));
        assertThat(target.put("/bkt/a", "", "x-amz-copy-source: bkt/a?versionId=" + ids.getFirst()))
                .isNotIn(ids);
    }

    @Test
    void aSecondRunCatchesUp() {
        Stream.of("replaced", "hidden", "tagged", "deleted").forEach(key -> source.put("/bkt/" + key, LARGE));
        versioning("Enabled");
        source.put("/bkt/hidden", "newer");
        assertImportsEqually("5 copied");
        versioning("Suspended");
        source.put("/bkt/replaced", "new");
        source.ok("DELETE", "/bkt/hidden", "");
        source.put("/bkt/tagged?tagging", tags("new"));
        source.ok("DELETE", "/bkt/deleted?versionId=null", "");
        assertThat(run("--only-new")).contains("2 copied, 0 updated", "'deleted' (version null): the source no longer");
        assertThat(run())
                .contains("1 updated", "ERROR: bkt: 'deleted' (version null): the source no longer")
                .endsWith("= 1");
        assertImportsEqually("0 copied, 0 updated, 4 unchanged, 1 removed", "--remove-deleted");
        assertThat(target.get("/bkt?versioning")).contains("Suspended");
        assertThat(target.admin("bucket stats --bucket=bkt")).contains("\"num_objects\": 3");
    }

    /** The number of keys is 1 for a single long history, and 0 for a bucket without versions. */
    @ParameterizedTest
    @ValueSource(ints = {0, 1, 100})
    void aFurtherRunAsksOnlyForWhatHasChanged(int keys) {
        if (keys > 0) {
            versioning("Enabled");
        }
        List<String> paths = IntStream.range(0, 100)
                .mapToObj(i -> "/bkt/" + (keys == 1 ? 0 : i))
                .toList();
        List<String> ids = paths.stream()
                .map(path -> source.put(path, "old", "x-amz-tagging: a=b"))
                .toList();
        assertThat(run()).contains("100 copied").doesNotContain("cannot notice");
        source.time = source.time.plusSeconds(1);
        source.put("/bkt/0", "new", "x-amz-tagging: a=c");
        source.ok("DELETE", paths.get(1), "");
        source.ok("DELETE", paths.get(2) + (keys > 0 ? "?versionId=" + ids.get(2) : ""), "");

        List<String> requests = recordRequests();
        assertThat(run("--remove-deleted --only-new"))
                .contains("NOTE: bkt: this run cannot notice changed tags", "--only-new", "; verified\n");
        assertThat(contents(target)).isEqualTo(contents(source));
        // One request checks the rights, two copy the new version, and one confirms each permanent deletion.
        assertThat(requests).filteredOn(request -> request.startsWith("/bkt/")).hasSize(keys > 0 ? 4 : 5);
        assertThat(requests).hasSizeLessThanOrEqualTo(27);
    }

    /** Reported in aws/aws-cli issue 3273: a sync misses an object that was replaced with one of the same size. */
    @Test
    void aReplacementWithTheSameSizeAndNoLaterTimeIsNoticed() {
        Stream.of("a", "b").forEach(key -> source.put("/bkt/" + key, "old"));
        assertImportsEqually("2 copied");
        source.put("/bkt/a", "new");
        source.time = source.time.minusSeconds(1);
        source.put("/bkt/b", "new");
        assertImportsEqually("2 copied");
    }

    @Test
    void minioIsRecognizedBehindAProxy() {
        assertThat(run("--bucket=bkt")).doesNotContain("MinIO").endsWith("= 0");
        source.quirk = (request, server) -> {
            Reply reply = server.apply(request);
            String owner = "<ID>02d6176db174dc93cb1b899f7c6078f08654445fe8cf1b6ce98d8855f66bdbf4</ID>";
            return request.equals("/?") ? reply.with(reply.body().replace("<ID>anna</ID>", owner)) : reply;
        };
        assertThat(run("--bucket=bkt")).contains("MinIO does not list").endsWith("= 0");
    }

    /** The second row has the format of minio/minio-py issue 1396, whose releases of MinIO may list no tags. */
    @ParameterizedTest
    @CsvSource({
        "'<X-Amz-Meta-A$b>c</X-Amz-Meta-A$b></UserMetadata><Internal/>', true",
        "'<Items><Key>content-type</Key><Value>a/b</Value></Items></UserMetadata>', false"
    })
    void aListingWithMetadataSelectsTheVersionsToAskFor(String metadata, boolean isReliable) {
        Stream.of("a", "b", "c").forEach(key -> source.put("/bkt/" + key, key, "x-amz-tagging: k=x%20y"));
        assertImportsEqually("3 copied");
        source.put("/bkt/c?tagging", tags("new"));
        alter(
                "metadata=true",
                reply -> reply.with(reply.body()
                        .replace("</Key>", "</Key><UserMetadata>" + metadata + "<UserTags>k=x+y</UserTags>")
                        .replaceFirst("(<Key>c</Key>.*)x\\+y", "$1new")));
        assertThat(run("--only-new")).contains("0 updated", "cannot notice");
        List<String> requests = recordRequests();
        String said = run();
        assertThat(said).contains("1 updated, 2 unchanged").doesNotContain("cannot notice");
        assertThat(requests.stream().noneMatch(request -> request.startsWith("/bkt/b")))
                .isEqualTo(isReliable);
        assertThat(target.get("/bkt/c?tagging")).contains("new");
    }

    /** The columns are the second part's extra bytes, the parameters that the source ignores, and the requests. */
    @ParameterizedTest
    @CsvSource({"0, attributes, 3", "0, partNumber=\\d+, 2", "1, attributes, 7", "1, none, 3"})
    void partsAreReadInOneRequestIfTheirSizesCanBeFound(int extraBytes, String ignored, int expected) {
        String part = "x".repeat(5 << 20);
        putInParts("/bkt/a", List.of(part, part + "y".repeat(extraBytes), "end"), "x-amz-checksum-algorithm: CRC32");
        source.quirk = (request, server) -> server.apply(request.replaceFirst(ignored, ""));
        List<String> requests = recordRequests();
        assertThat(run()).contains("1 copied", "; verified\n");
        assertThat(contents(target)).isEqualTo(contents(source));
        assertThat(target.get("/bkt/a?partNumber=3")).isEqualTo("end");
        assertThat(requests)
                .filteredOn(request -> request.startsWith("/bkt/a") && !request.contains("tagging"))
                .hasSize(expected);
    }

    /** Reported in red-hat-storage/ceph-qe-scripts pull request 668. radosgw 16 answers in this way. */
    @Test
    void tagsThatTheSourceCannotReturnAreReported() {
        putInParts("/bkt/a");
        source.quirk = (request, server) -> {
            Reply reply = request.startsWith("/bkt/a?tagging") ? Reply.of(200) : server.apply(request);
            reply.headers().set("x-amz-tagging-count", "0");
            return reply;
        };
        assertThat(run()).contains("'a': the source cannot return the tags", "1 copied");
    }

    @Test
    void partsAreKeptIfOnlyAGetKnowsPartNumbers() {
        putInParts("/bkt/a");
        source.quirk = (request, server) -> {
            Reply reply = server.apply(request);
            return reply.body().isEmpty() ? server.apply(request.replace("partNumber=1", "")) : reply;
        };
        assertThat(run()).contains("1 copied", "; verified\n");
        assertThat(target.get("/bkt/a?partNumber=2")).isEqualTo("end");
    }

    @Test
    void anEmptyLastPartIsKept() {
        putInParts("/bkt/a", List.of(LARGE.repeat(9), LARGE.repeat(9), ""));
        assertThat(run()).contains("1 copied", "; verified\n");
        assertThat(contents(target)).isEqualTo(contents(source));
    }

    @Test
    void aBrokenReadOfPartsContinuesAtThePart() {
        putInParts("/bkt/a");
        alter(
                "/bkt/a",
                reply -> reply.body().endsWith("9end") ? reply.with(reply.body().replace("end", "e")) : reply);
        assertImportsEqually("1 copied, 0 updated, 0 unchanged, 0 removed, 0 failed; 5.1 MiB");
    }

    /** Reported in aws/aws-sdk-cpp issue 1649: the times do not tell the order of versions and delete markers. */
    @ParameterizedTest
    @CsvSource({"0, 1000", "0, 2", "-1, 1000", "-1, 2", "-1, 3"})
    void deleteMarkersKeepTheirPlaceWhateverTheirTimes(int secondsBetween, int pageSize) {
        versioning("Enabled");
        for (String method : List.of("PUT", "DELETE", "PUT", "PUT", "DELETE", "DELETE", "PUT", "DELETE")) {
            source.time = source.time.plusSeconds(secondsBetween);
            source.ok(method, "/bkt/a", "");
        }
        source.quirk = (request, server) ->
                server.apply(request + (request.contains("versions") ? "&max-keys=" + pageSize : ""));
        assertImportsEqually("8 copied");
    }

    @Test
    void whatClientsWriteHereIsKept() {
        Stream.of("a", "tagged").forEach(key -> source.put("/bkt/" + key, "source"));
        assertImportsEqually("2 copied");
        for (TestGateway side : List.of(source, target)) {
            String text = side.equals(source) ? "theirs" : "ours";
            side.put("/bkt/a", text);
            side.put("/bkt/tagged?tagging", tags(text));
            side.put("/bkt?tagging", tags(text));
        }
        target.put("/bkt/own", "ours");
        source.put("/bkt/racing", "theirs");
        alter("/racing", reply -> {
            target.put("/bkt/racing", "ours");
            return reply;
        });
        assertThat(run("--remove-deleted --check-objects"))
                .contains(
                        "'a': a client has written",
                        "tagging: it was set here",
                        "both here and at the source",
                        "'racing': Another version");
        assertThat(List.of("/a", "/own", "/racing", "/tagged?tagging", "?tagging"))
                .allMatch(path -> target.get("/bkt" + path).contains("ours"));
    }

    @Test
    void theSourceCannotLiftAComplianceRetention() {
        enableLocks();
        source.put("/bkt/a", "x", COMPLIANCE, UNTIL);
        assertImportsEqually("1 copied");
        alter("/bkt/a", reply -> {
            reply.headers().remove("x-amz-object-lock-mode");
            return reply;
        });
        assertThat(run("--only-new"))
                .contains("WARNING: bkt: object-lock: this run cannot notice changed retentions")
                .endsWith("= 0");
        assertThat(run()).contains("can only be extended").endsWith("= 1");
        source.quirk =
                (request, server) -> server.apply(request.replace("/a?", "/b?").replace("prefix=", "prefix=b"));
        assertThat(run("--remove-deleted")).contains("The version is locked").endsWith("= 1");
    }

    @Test
    void anObjectThatTheSourceHasButDoesNotListStays() {
        source.put("/bkt/a", "x");
        assertImportsEqually("1 copied");
        source.quirk = (request, server) -> server.apply(request.replace("prefix=", "prefix=b"));
        assertImportsEqually("0 copied, 0 updated, 0 unchanged, 0 removed", "--remove-deleted");
    }

    @Test
    void lifecycleRulesWaitForTheEndAndTheVerificationNoticesALoss() {
        Stream.of("a", "b").forEach(key -> source.put("/bkt/" + key, key));
        source.put(
                "/bkt?lifecycle",
                "<LifecycleConfiguration><Rule><Filter/><Status>Enabled</Status>"
                        + "<Expiration><Days>1</Days></Expiration></Rule></LifecycleConfiguration>");
        alter("/bkt/b", reply -> {
            target.admin("lc process");
            return reply;
        });
        assertImportsEqually("2 copied", "--max-concurrent-ios=1");
        target.admin("lc process");
        assertThat(target.get("/bkt")).doesNotContain("<Key>");
        alter("/bkt/b", reply -> {
            target.ok("DELETE", "/bkt/a", "");
            return reply;
        });
        assertThat(run("--max-concurrent-ios=1"))
                .contains("ERROR: bkt: verification")
                .endsWith("= 1");
    }

    @Test
    void anImportDuringAnUpgradeGivesTheObjectsToTheBucketsOwner() {
        target.layer
                .metadata()
                .root()
                .commit(new RowCompareAndSet(KeyRing.MASTER_KEY_ROW)
                        .replace(KeyRing.MASTER_KEY, null, Bytes.of("ab".repeat(32))))
                .join();
        assertThat(run()).endsWith("= 0");
        assertThat(target.admin("ownership get --bucket=bkt")).contains("bucket-owner");
    }

    @Test
    void configurationsFollowTheSourceIntoABucketWithAnotherName() {
        source.put("/bkt?policy", """
                {"Statement": [{"Effect": "Allow", "Principal": "*", "Action": "s3:GetObject",
                "Resource": "arn:aws:s3:::bkt/*"}]}""");
        source.put("/bkt?acl", "", "x-amz-acl: public-read");
        assertThat(run("--source-bucket=bkt --bucket=new"))
                .contains("acl: it is not imported")
                .endsWith("= 0");
        assertThat(target.get("/new?policy")).contains(":::new/*");
        assertThat(target.admin("ownership get --bucket=new")).contains("bucket-owner");
        source.ok("DELETE", "/bkt?policy", "");
        assertThat(run("--source-bucket=bkt --bucket=new")).endsWith("= 0");
        assertThat(target.send("GET", "/new?policy", "", Map.of()).status()).isEqualTo(404);
        source.put("/new", "");
        assertThat(run("--bucket=new")).contains("another source needs").endsWith("= 1");
    }

    @Test
    void aServerNeedsNeitherVersionsNorTagsNorPartNumbers() {
        putInParts("/bkt/a");
        source.quirk =
                (request, server) -> request.matches(".*\\?(encoding-type.*)?") ? server.apply(request) : Reply.of(501);
        assertImportsEqually("1 copied");
        assertThat(target.get("/bkt?uploads")).doesNotContain("<Upload>");
    }

    @Test
    void refusedTruncatedAndDamagedReadsAreRepeated() {
        source.put("/bkt/a", LARGE);
        AtomicInteger reads = new AtomicInteger();
        alter("/bkt/a", reply -> switch (reply.body().equals(LARGE) ? reads.incrementAndGet() : 0) {
            case 1 -> Reply.of(503);
            case 2 -> reply.with(LARGE.substring(1));
            case 3 -> reply.with(LARGE.replace('0', '1'));
            default -> reply;
        });
        assertImportsEqually("1 copied");
        assertThat(reads).hasValue(4);
    }

    @Test
    void dataWithAWrongChecksumIsNotStored() {
        source.put("/bkt/a", "x", "x-amz-checksum-crc32: " + ChecksumAlgorithm.CRC32.base64(Bytes.of("x")));
        alter("/bkt/a", reply -> reply.with("y"));
        assertThat(run()).contains("does not have the source's CRC32").endsWith("= 1");
        assertThat(target.get("/bkt")).doesNotContain("<Key>");
    }

    /** Garage 2.2 answers like this. */
    @Test
    void aCompositeChecksumIsRecognizedWithoutItsTypeAndItsSuffix() {
        putInParts("/bkt/a", "x-amz-checksum-algorithm: CRC32");
        alter("/bkt/a", reply -> {
            Headers headers = reply.headers().remove("x-amz-checksum-type");
            String crc = headers.get("x-amz-checksum-crc32");
            if (crc != null) {
                headers.set("x-amz-checksum-crc32", crc.replace("-2", ""));
            }
            return reply;
        });
        assertImportsEqually("1 copied");
    }

    /** Reported for Backblaze B2 in vatesfr/xen-orchestra issue 8358. */
    @Test
    void aSourceMayRefuseTheHeaderForChecksums() {
        source.put("/bkt/a", "x", "x-amz-checksum-crc32: " + ChecksumAlgorithm.CRC32.base64(Bytes.of("x")));
        alter(
                "/bkt/a",
                reply -> reply.headers().has("x-amz-checksum-crc32")
                        ? Reply.of(400).with("<Message>Unsupported header 'x-amz-checksum-mode'</Message>")
                        : reply);
        assertThat(run()).contains("1 copied").endsWith("= 0");
        assertThat(target.get("/bkt/a")).isEqualTo("x");
    }

    @Test
    void theHeaderForChecksumsMayFirstBeRefusedInAHead() {
        putInParts(
                "/bkt/a",
                List.of("x".repeat(5 << 20), "y".repeat(5 << 20), "z".repeat(5 << 20 | 1)),
                "x-amz-checksum-algorithm: CRC32");
        source.quirk = (request, server) -> {
            Reply reply = request.contains("partNumber") ? Reply.of(501) : server.apply(request);
            if (!reply.headers().has("x-amz-checksum-crc32")) {
                return reply;
            }
            return reply.body().isEmpty()
                    ? Reply.of(400)
                    : Reply.of(400).with("<Message>Unsupported header 'x-amz-checksum-mode'</Message>");
        };
        assertThat(run()).contains("1 copied").endsWith("= 0");
    }

    @Test
    void aChecksumThatCannotBeVerifiedIsNotStored() {
        source.put("/bkt/a", "x");
        alter("/bkt/a", reply -> {
            reply.headers().set("x-amz-checksum-crc32", "AAAAAA==-2");
            return reply;
        });
        assertThat(run()).contains("'a': its CRC32 cannot be verified").endsWith("= 0");
        assertThat(contents(target)).isEqualTo(contents(source));
    }

    @Test
    void missingRightsAQuotaAndADeadSourceStopTheImport() {
        enableLocks();
        Stream.of("a", "b").forEach(key -> source.put("/bkt/" + key, key));
        alter("retention", _ -> Reply.of(403));
        assertThat(run()).contains("cannot read the retention", "0 copied").endsWith("= 1");
        source.quirk = TestGateway.NO_QUIRK;
        target.admin("quota set --uid=anna --quota-scope=user --max-objects=1");
        target.admin("quota enable --uid=anna --quota-scope=user");
        assertThat(run("--max-concurrent-ios=1"))
                .contains("has stopped", "1 copied")
                .endsWith("= 1");
        alter("/", _ -> Reply.of(503));
        assertThat(run("--timeout-sec=1"))
                .startsWith("ERROR: cannot list the buckets")
                .endsWith("= 1");
    }

    @Test
    void aSourceWithoutTlsIsNamedAtOnce() throws IOException {
        try (ServerSocket plain = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            Thread.startVirtualThread(() -> {
                try (Socket client = plain.accept()) {
                    client.getOutputStream().write("HTTP/1.1 400 Bad Request\r\n\r\n".getBytes(StandardCharsets.UTF_8));
                    client.getInputStream().readAllBytes();
                } catch (IOException _) {
                    // The client may reset the connection.
                }
            });
            assertThat(target.admin("bucket import --uid=anna --url=https://127.0.0.1:" + plain.getLocalPort()))
                    .contains("does not speak TLS: try http://")
                    .endsWith("= 1");
        }
    }

    @Test
    void aSecondImportOfABucketWaitsForTheFirst() {
        source.put("/bkt/a", "x");
        CompletableFuture<Void> copying = new CompletableFuture<>();
        CompletableFuture<Void> printed = new CompletableFuture<>();
        ByteArrayOutputStream said = new ByteArrayOutputStream() {
            @Override
            public synchronized void write(byte[] bytes, int offset, int length) {
                super.write(bytes, offset, length);
                printed.complete(null);
            }
        };
        alter("/bkt/a", reply -> {
            if (copying.complete(null)) {
                printed.orTimeout(1, TimeUnit.MINUTES).join();
            }
            return reply;
        });
        CompletableFuture<String> second = copying.thenApplyAsync(
                _ -> target.admin("bucket import --uid=anna --url=" + source.url(), said), Thread::startVirtualThread);
        assertThat(run()).contains("1 copied").endsWith("= 0");
        assertThat(second.orTimeout(1, TimeUnit.MINUTES).join())
                .contains("waiting for another import", "1 unchanged")
                .endsWith("= 0");
    }

    @Test
    void noFurtherBucketIsImportedForACommandThatHasEnded() {
        source.put("/next", "");
        ByteArrayOutputStream broken = new ByteArrayOutputStream() {
            @Override
            public void flush() throws IOException {
                if (size() > 0) {
                    throw new IOException("Broken pipe");
                }
            }
        };
        assertThat(target.admin("bucket import --uid=anna --url=" + source.url(), broken))
                .endsWith("= 1");
        assertThat(target.get("/")).contains("bkt").doesNotContain("next");
    }

    @Test
    void badOptionsGetOneLine() {
        assertThat(List.of(
                        "--url=host",
                        "--url=http://a:b@host",
                        "--url=http://host:x",
                        "--url=http://host/bkt",
                        "--secret=S",
                        "--max-concurrent-ios=0",
                        "--uid=nobody",
                        "--only-new --check-objects",
                        "--source-bucket=bkt",
                        "--bucket="))
                .allSatisfy(option -> assertThat(run(option)).matches("ERROR: .*\n= [1-9]\\d*"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void whatTheCopiedListingSkipsIsFoundByAnother(boolean isVersioned) {
        if (isVersioned) {
            versioning("Enabled");
        }
        List.of("a", "a", "b").forEach(key -> source.put("/bkt/" + key, key));
        source.quirk = (request, server) ->
                server.apply(request.endsWith("prefix=") && !request.contains("list-type=2") ? request + "b" : request);
        assertImportsEqually(isVersioned ? "3 copied" : "2 copied");
    }

    @Test
    void aPolicyThatCannotBeAppliedStopsTheImport() {
        source.put("/bkt/a", "x");
        source.quirk = (request, server) -> server.apply(request.replace("?policy", "?acl"));
        assertThat(run()).contains("policy").endsWith("= 1");
        assertThat(target.send("GET", "/bkt/a", "", Map.of()).status()).isEqualTo(404);
    }

    @Test
    void objectsAreEncryptedIfTheGatewaysOfTheZoneEncryptAll() {
        source.put("/bkt/a", "text");
        new EncryptAllRecord(target.store.table(GatewayMetadata.ROOT))
                .write("AES256")
                .join();
        assertThat(run()).endsWith("= 0");
        assertThat(target.ok("GET", "/bkt/a", "").headers().get("x-amz-server-side-encryption"))
                .isEqualTo("AES256");
    }

    @Test
    void theTagsOfAVersionThatTheListingWithMetadataSkipsAreAskedFor() {
        List.of("a", "b").forEach(key -> source.put("/bkt/" + key, key));
        assertImportsEqually("2 copied");
        source.put("/bkt/a?tagging", tags("new"));
        source.quirk = (request, server) -> {
            Reply reply = server.apply(
                    request.endsWith("prefix=") && !request.contains("max-keys") ? request + "b" : request);
            return request.contains("metadata=true")
                    ? reply.with(reply.body().replace("</Key>", "</Key><UserMetadata/><Internal/>"))
                    : reply;
        };
        assertThat(run()).contains("1 updated").doesNotContain("cannot notice");
        assertThat(target.get("/bkt/a?tagging")).contains("new");
    }
}
