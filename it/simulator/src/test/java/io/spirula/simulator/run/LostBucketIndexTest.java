package io.spirula.simulator.run;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.stream.ByteSource;
import io.spirula.it.support.Tier;
import io.spirula.librados.AsyncIoCtx;
import io.spirula.rgw.admin.BucketAdmin;
import io.spirula.rgw.admin.GatewayMetadataBackup;
import io.spirula.rgw.packer.PackMaintenance;
import io.spirula.rgw.repair.DamagedIndexMonitor;
import io.spirula.rgw.storage.Bucket;
import io.spirula.rgw.storage.BucketObjects;
import io.spirula.rgw.storage.NewObjectMetadata;
import io.spirula.rgw.storage.ObjectAttributeNames;
import io.spirula.rgw.storage.ObjectVersion;
import io.spirula.rgw.storage.UploadedPart;
import io.spirula.rgw.store.StoreRepair.DamagedRange;
import io.spirula.rgw.store.copy.CopyPools;
import io.spirula.rgw.store.rados.GatewayPools;
import io.spirula.simulator.run.S3Client.BufferedResponse;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests S3 on a simulated cluster whose bucket index loses shards, and the rebuild by {@code bucket check --fix}. */
@Tag(Tier.CI)
class LostBucketIndexTest extends BucketScenario {
    @ParameterizedTest
    @ValueSource(strings = {"0", "1", "2", "0 1", "1 2 3"})
    void lostShardsFailOnlyTheirKeysUntilTheyAreRebuilt(String indexes) {
        putMany();
        List<String> shards = names(GatewayPools.INDEX);
        lose(Stream.of(indexes.split(" "))
                .map(i -> shards.get(Integer.parseInt(i)))
                .toList());

        Gateway cold = new Gateway();
        List<DamagedRange> ranges = get(cold.layer
                .store()
                .repair()
                .orElseThrow()
                .findDamage(cold.bucket().table(), () -> {}));
        for (Gateway gateway : List.of(s3, cold)) {
            Map<Integer, Integer> statuses = new TreeMap<>();
            for (String key : stored.keySet()) {
                int expected = ranges.stream().anyMatch(range -> range.contains(Bytes.of(key))) ? 503 : 200;
                gateway.send("GET", "/bkt/" + key).expect(expected, key);
                gateway.send("DELETE", "/bkt/" + key + "-absent").expect(expected == 503 ? 503 : 204, key);
                statuses.merge(expected, 1, Integer::sum);
            }
            assertThat(statuses).containsOnlyKeys(200, 503);
            gateway.send("GET", "/bkt").expect(503, "a listing");
            gateway.send("DELETE", "/bkt").expect(indexes.startsWith("0") ? 503 : 409, "the bucket's deletion");
        }
        get(s3.layer.storage().garbageCollector().collect(true).handle((result, error) -> true));
        assertThat(cold.check()).contains("damaged_ranges");

        assertThat(cold.check("fix")).contains("rebuilt_ranges").doesNotContain("doubtful");
        assertAllReadable(s3);
        assertAllReadable(cold);
        assertThat(get(s3.layer.buckets().usage(s3.bucket())).objects()).isEqualTo(stored.size());
    }

    @Test
    void importedVersionsReturnWithTheIdsOfTheirSource() {
        setVersioning("Enabled");
        Bytes data = data(17 << 10);
        for (int age = 1; age <= 3; age++) {
            var origin = new BucketObjects.Origin("7fff%028x".formatted(age), false, false, Instant.EPOCH);
            var attributes = Map.of(ObjectAttributeNames.IMPORTED, "", ObjectAttributeNames.VERSION_ID, "id-" + age);
            var draft = new NewObjectMetadata(
                    s3.bucket().owner(), "STANDARD", data.size(), Bytes.EMPTY, Map.of(), () -> attributes);
            get(s3.layer
                    .storage()
                    .objects(s3.bucket())
                    .importing(origin)
                    .put(Bytes.of("key"), draft, ByteSource.of(data), _ -> {}));
        }
        Bytes listing = s3.send("GET", "/bkt?versions").body();
        loseIndex();
        new Gateway().check("fix", "yes-i-really-mean-it");
        Gateway cold = new Gateway();
        assertThat(cold.send("GET", "/bkt?versions").body()).isEqualTo(listing);
        assertThat(cold.send("GET", "/bkt/key?versionId=id-2").body()).isEqualTo(data);
    }

    @Test
    void versionsAndDeleteMarkersReturnWithTheirIds() {
        put("null");
        setVersioning("Enabled");
        put("null");
        put("hidden");
        s3.send("DELETE", "/bkt/hidden");
        String marker = s3.send("DELETE", "/bkt/hidden").headers().get("x-amz-version-id", "");
        s3.send("DELETE", "/bkt/hidden");
        s3.send("DELETE", "/bkt/hidden?versionId=" + marker).expect(204, "a marker's deletion");
        stored.remove("hidden");
        put("again");
        s3.send("DELETE", "/bkt/again");
        String middle = put("again");
        put("again");
        s3.send("DELETE", "/bkt/again?versionId=" + middle).expect(204, "a version's deletion");
        put("uncovered");
        s3.send(
                "DELETE",
                "/bkt/uncovered?versionId="
                        + s3.send("DELETE", "/bkt/uncovered").headers().get("x-amz-version-id"));
        setVersioning("Suspended");
        put("again");
        String versions =
                s3.send("GET", "/bkt?versions").expect(200, "a listing").body().utf8();

        loseIndex();
        assertThat(s3.check("fix")).doesNotContain("doubtful");

        assertThat(s3.send("GET", "/bkt?versions").body().utf8()).isEqualTo(versions);
        assertAllReadable(s3);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aSmallVersionReturnsOnceItIsPacked(boolean isPacked) {
        setVersioning("Enabled");
        String old = put("key");
        awaitJournal();
        s3.send("PUT", "/bkt/key", Bytes.of("small")).expect(200, "a PUT");
        if (isPacked) {
            packAndCompact();
        }

        loseIndex();
        assertThat(s3.check("fix")).contains("not packed yet are lost").doesNotContain("doubtful");

        assertThat(s3.send("GET", "/bkt/key").body()).isEqualTo(isPacked ? Bytes.of("small") : stored.get("key"));
        assertThat(s3.send("GET", "/bkt/key?versionId=" + old).body()).isEqualTo(stored.get("key"));
    }

    @Test
    void deletedAndReplacedDataBecomesGarbageAgain() {
        List.of("deleted", "replaced", "replaced", "shrunk").forEach(this::put);
        s3.send("DELETE", "/bkt/deleted");
        s3.send("PUT", "/bkt/shrunk", Bytes.of("small"));
        stored.keySet().retainAll(List.of("replaced"));

        loseIndex();
        assertThat(s3.check("fix")).doesNotContain("doubtful");
        collectGarbage();

        s3.send("GET", "/bkt/deleted").expect(404, "the deleted key");
        assertThat(s3.send("GET", "/bkt/shrunk").body().utf8()).isEqualTo("small");
        assertAllReadable(s3);
        assertThat(dataObjects()).hasSize(1);
    }

    @Test
    void multipartEncryptedCopiedAndTransitionedObjectsReturn() {
        Bytes key = Bytes.of("parts");
        List<UploadedPart> parts = putParts("parts", 205);
        BucketObjects objects = s3.layer.storage().objects(s3.bucket());
        get(objects.transition(key, requireNonNull(get(objects.find(key, null))), "GLACIER_IR"));
        put("secret", "x-amz-server-side-encryption", "AES256");
        put("source");
        s3.send("PUT", "/bkt/copy", Bytes.EMPTY, "x-amz-copy-source", "/bkt/source")
                .expect(200, "a copy");
        s3.send("DELETE", "/bkt/source");
        stored.put("copy", stored.remove("source"));

        loseIndex();
        assertThat(s3.check("fix")).doesNotContain("doubtful");
        collectGarbage();

        assertAllReadable(s3);
        assertThat(dataObjects()).hasSize(parts.size() + 2);
    }

    @ParameterizedTest
    @ValueSource(ints = {100, 17 << 10})
    void aLockAndAnAclSurviveALossRightAfterTheirAnswers(int size) {
        enableObjectLock();
        for (String key : List.of("private", "held")) {
            s3.send("PUT", "/bkt/" + key, data(size), "x-amz-acl", "public-read")
                    .expect(200, "a PUT");
        }
        packAndCompact();
        awaitJournal();
        Map<String, Runnable> requests = new TreeMap<>(Map.of(
                "private", () -> s3.send("PUT", "/bkt/private?acl", Bytes.EMPTY, "x-amz-acl", "private"),
                "held",
                        () -> s3.send(
                                "PUT", "/bkt/held?legal-hold", Bytes.of("<LegalHold><Status>ON</Status></LegalHold>")),
                "new", () -> s3.send("PUT", "/bkt/new", data(size), "x-amz-object-lock-legal-hold", "ON")));
        for (var request : requests.entrySet()) {
            request.getValue().run();
            ObjectVersion answered = requireNonNull(find(request.getKey()));

            loseIndexAndBacklog();
            assertThat(s3.check("fix")).doesNotContain("doubtful");

            assertThat(find(request.getKey())).isEqualTo(answered);
            packAndCompact();
        }
        assertThat(get(s3.client.getAnonymously("/bkt/private")).status()).isEqualTo(403);
        for (String key : List.of("held", "new")) {
            s3.send(
                            "DELETE",
                            "/bkt/" + key + "?versionId="
                                    + requireNonNull(find(key)).id())
                    .expect(403, key);
        }
    }

    @Test
    void theUploadsOfTheLastSecondsReturnAndOtherChangesAreUndoneWithAReport() {
        List.of("deleted", "replaced").forEach(this::put);
        awaitJournal();
        List.of("replaced", "new").forEach(this::put);
        s3.send("DELETE", "/bkt/deleted").expect(204, "a deletion");
        uploadInOnePart("/bkt/parts", data(100));

        loseIndexAndBacklog();
        assertThat(s3.check("fix"))
                .contains("changes_undone_since", "change_interrupted", "unclaimed_data", "\"num_doubtful_objects\":2");
        s3.check("fix", "doubtful=delete");
        collectGarbage();

        assertAllReadable(s3);
        assertThat(dataObjects()).hasSize(stored.size());
    }

    @Test
    void anUndoneDeletionThatStillWaitsForTheJournalRemovesNoDataAfterASecondLoss() {
        put("key");
        awaitJournal();
        s3.send("DELETE", "/bkt/key").expect(204, "a deletion");
        lose(names(GatewayPools.INDEX));
        s3.check("fix");
        assertAllReadable(s3);

        loseIndex();
        s3.check("fix");
        collectGarbage();

        assertAllReadable(s3);
    }

    /** Each key's request is cut off two events later than that of the key before. */
    @ParameterizedTest
    @CsvSource({"delete, true", "marker, true", "replace, true", "restrict, true", "replace, false", "restrict, false"})
    void aGatewayThatDiesAtAnyStepLosesNoCommitThatAnotherHasTakenOver(String request, boolean isTakenOver) {
        if (request.equals("marker")) {
            setVersioning("Enabled");
        }
        Map<String, Optional<ObjectVersion>> original = new TreeMap<>();
        Map<String, Optional<ObjectVersion>> committed = new TreeMap<>();
        Bytes replacement = data(17 << 10);
        String answered = "";
        for (int events = 0; answered.isEmpty(); events += 2) {
            String key = "key" + events;
            put(key, "x-amz-acl", "public-read");
            get(s3.layer.storage().drainBacklog());
            original.put(key, Optional.ofNullable(find(key)));
            Gateway mortal = new Gateway();
            mortal.send("HEAD", "/bkt/" + key);
            CompletableFuture<?> task = switch (request) {
                case "restrict" -> restrict(mortal, key);
                case "replace" -> mortal.client.send("PUT", "/bkt/" + key, replacement);
                default -> mortal.client.send("DELETE", "/bkt/" + key);
            };
            answered = mortal.diesDuring(task, events) ? "" : key;
            committed.put(key, Optional.ofNullable(find(key)));
        }
        if (isTakenOver) {
            simulation.runFor(Duration.ofSeconds(15));
            get(new PackMaintenance(s3.layer.buckets(), s3.layer.storage(), s3.layer.ids()).sweepMarks());
        }

        loseIndex();
        String report = s3.check("fix");

        assertThat(Optional.ofNullable(find(answered))).isEqualTo(committed.get(answered));
        committed.forEach((key, version) -> {
            Optional<ObjectVersion> found = Optional.ofNullable(find(key));
            if (request.equals("replace") && !found.equals(version)) {
                // The data pool is the same just before and just after the commit of an upload.
                assertThat(s3.send("GET", "/bkt/" + key).body()).isEqualTo(replacement);
                assertThat(report).contains('"' + key + '"');
            } else {
                assertThat(found).as(key).isIn(version, isTakenOver ? version : original.get(key));
            }
        });
    }

    @Test
    void concurrentEditsLeaveTheLastOneInTheJournal() {
        put("key");
        List<CompletableFuture<ObjectVersion>> edits = Stream.of(s3, new Gateway(), new Gateway())
                .map(gateway -> gateway.layer.storage().objects(gateway.bucket()))
                .toList()
                .stream()
                .flatMap(objects -> IntStream.range(0, 5)
                        .mapToObj(i -> objects.update(
                                Bytes.of("key"),
                                null,
                                version -> version.withAttribute(
                                        "edit" + version.attributes().size(), ""))))
                .toList();
        edits.forEach(this::get);
        ObjectVersion last = find("key");

        loseIndex();
        s3.check("fix");

        assertThat(find("key")).isEqualTo(last);
    }

    @Test
    void aDoubtfulObjectIsKeptUntilItIsRestoredPrivateAndWithALegalHold() {
        enableObjectLock();
        put("key", "x-amz-acl", "public-read");
        loseIndexAndJournal();
        assertThat(s3.check("fix")).contains("change_interrupted");
        collectGarbage();
        s3.send("GET", "/bkt/key").expect(404, "the doubtful object");
        s3.send("DELETE", "/bkt").expect(409, "the bucket's deletion");
        assertThat(s3.check()).contains("change_interrupted");

        assertThat(s3.check("fix", "doubtful=restore")).doesNotContain("doubtful");
        loseIndex();
        assertThat(s3.check("fix")).doesNotContain("doubtful");

        assertAllReadable(s3);
        ObjectVersion version = requireNonNull(find("key"));
        assertThat(version.acl()).isEqualTo(Bytes.EMPTY);
        assertThat(version.attribute(ObjectAttributeNames.LEGAL_HOLD)).isEqualTo("ON");
    }

    @Test
    void noDeleteMarkerHidesDoubtfulVersionsThatAreRestored() {
        setVersioning("Enabled");
        IntStream.range(0, 24).forEach(i -> put("key" + i / 2));
        Bytes versions = s3.send("GET", "/bkt?versions").body();

        loseIndexAndJournal();
        assertThat(s3.check("fix")).contains("\"num_doubtful_objects\":24");
        s3.check("fix", "doubtful=restore");

        assertThat(s3.send("GET", "/bkt?versions").body()).isEqualTo(versions);
        assertAllReadable(s3);
    }

    @Test
    void aRebuildThatIsInterruptedAgainAndAgainEndsWhileAGatewayServes() {
        putMany();
        loseIndex();

        boolean wasCutOff = true;
        for (int events = 10; wasCutOff; events += events / 3) {
            Gateway mortal = new Gateway();
            wasCutOff = mortal.diesDuring(mortal.startCheck("fix"), events);
            for (String key : List.of("key10", "key40", "key69")) {
                BufferedResponse answer = s3.send("GET", "/bkt/" + key);
                if (answer.status() != 503) {
                    assertThat(answer.body()).isEqualTo(stored.get(key));
                    put(key);
                }
            }
        }

        assertThat(progress).contains("continuing the interrupted rebuild");
        assertAllReadable(s3);
        assertThat(get(s3.layer.buckets().usage(s3.bucket())).objects()).isEqualTo(stored.size());
        assertThat(names(GatewayPools.INDEX)).hasSizeGreaterThan(3).noneMatch(name -> name.contains("rebuild"));
    }

    @Test
    void anUnreadableShardIsReplacedOnlyOnRequest() {
        putMany();
        Bytes first = Bytes.of(names(GatewayPools.INDEX).getFirst());
        get(pool(GatewayPools.INDEX).setOmap(first, Map.of(Bytes.of("\0s"), Bytes.of("garbled"))));

        Gateway cold = new Gateway();
        cold.send("GET", "/bkt/key10").expect(503, "a key of the shard");
        cold.send("GET", "/bkt/key69").expect(200, "a key of another shard");
        assertThatThrownBy(() -> cold.check("fix")).hasMessageContaining("--yes-i-really-mean-it");
        cold.check("fix", "yes-i-really-mean-it");

        assertAllReadable(s3);
    }

    @Test
    void aBucketWithoutItsIndexIsRemovedWithAllItsData() {
        putMany();
        String upload = s3.send("POST", "/bkt/open?uploads")
                .xml("InitiateMultipartUploadResult")
                .required("UploadId");
        s3.send("PUT", "/bkt/open?partNumber=1&uploadId=" + upload, data(100)).expect(200, "a part");
        loseIndex();

        get(new BucketAdmin(s3.layer.metadata(), s3.layer.storage(), s3.layer.ids())
                .remove(parameters("purge-objects"), progress::add));
        simulation.runFor(Duration.ofSeconds(1));
        collectGarbage();

        assertThat(names(GatewayPools.DATA)).isEmpty();
        assertThat(names(GatewayPools.INDEX)).isEmpty();
    }

    @Test
    void theMonitorNamesADamagedBucketWithoutARequestUntilItIsRebuilt() {
        put("key");
        DamagedIndexMonitor monitor = startMonitor();
        simulation.runFor(Duration.ofSeconds(1));
        assertThat(monitor.damaged()).isEmpty();

        loseIndex();
        simulation.runFor(Duration.ofSeconds(25));
        assertThat(monitor.damaged()).extracting(Bucket::name).containsExactly("bkt");

        s3.check("fix");
        simulation.runFor(Duration.ofSeconds(5));
        assertThat(monitor.damaged()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void garbageBehindALostShardIsCollected(int shard) {
        putMany();
        s3.send("DELETE", "/bkt/key69").expect(204, "a deletion");
        lose(List.of(shardsInOrder().get(shard)));

        get(s3.layer.storage().garbageCollector().collect(true).handle((result, error) -> true));

        assertThat(dataObjects()).hasSize(stored.size() - 1);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void aDeletedBucketThatLosesAShardIsStillCollected(int shard) {
        IntStream.range(10, 70).forEach(i -> put("key" + i + "-".repeat(300)));
        stored.keySet().forEach(key -> s3.send("DELETE", "/bkt/" + key));
        simulation.runFor(Duration.ofSeconds(1));
        s3.send("DELETE", "/bkt").expect(204, "the bucket's deletion");
        lose(List.of(shardsInOrder().get(shard)));

        get(s3.layer.storage().garbageCollector().collect(false));
        assertThat(dataObjects()).hasSize(stored.size());
        collectGarbage();

        // The reservation of their ids leads to the blobs that the lost shard has listed.
        assertThat(names(GatewayPools.DATA)).isEmpty();
        assertThat(names(GatewayPools.INDEX)).isEmpty();
    }

    @Test
    void aRestoreOfTheMetadataDoesNotReplaceALostIndexWithAnEmptyOne() {
        put("key");
        s3.send("PUT", "/empty").expect(200, "a bucket's creation");
        GatewayMetadataBackup backup =
                get(GatewayMetadataBackup.take(s3.layer.metadata().root()));
        s3.host.crash();
        loseIndex();
        names(GatewayPools.META).forEach(name -> get(pool(GatewayPools.META).remove(Bytes.of(name))));
        get(pool("default.rgw.control").remove(Bytes.of("notices")));
        get(get(operator.async().ioCtx(GatewayPools.DATA))
                .withNamespace(CopyPools.NAMESPACE)
                .async()
                .remove(Bytes.of("head")));

        s3 = new Gateway();
        get(backup.restore(s3.layer.metadata(), s3.layer.storage(), s3.layer.ids()));

        s3.send("GET", "/empty").expect(200, "the bucket without data");
        s3.send("GET", "/bkt/key").expect(503, "the object");
        s3.check("fix");
        assertAllReadable(s3);
    }

    @Test
    void anUploadWithAnUnreadableBacktraceIsCountedAndFoundOnceItCanBeRead() {
        put("key");
        Bytes anchor = Bytes.of(dataObjects().getFirst());
        AsyncIoCtx data = pool(GatewayPools.DATA);
        Bytes owner = requireNonNull(get(data.xattrs(anchor)).get(Bytes.of("rgw.owner")));
        get(data.setXattr(anchor, "rgw.owner", Bytes.of("?")));
        loseIndexAndBacklog();
        assertThat(s3.check("fix")).contains("\"unreadable_data_objects\":1");

        get(data.setXattr(anchor, "rgw.owner", owner));
        simulation.runFor(Duration.ofMinutes(1)); // A check leaves a younger upload to its gateway.
        s3.check("fix", "check-objects", "doubtful=restore");

        assertAllReadable(s3);
    }
}
