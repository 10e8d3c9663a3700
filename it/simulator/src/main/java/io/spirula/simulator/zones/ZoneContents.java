package io.spirula.simulator.zones;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.stream.ByteAccumulator;
import io.spirula.rgw.crypt.DataKey;
import io.spirula.rgw.storage.BlobRef;
import io.spirula.rgw.storage.Bucket;
import io.spirula.rgw.storage.BucketObjects;
import io.spirula.rgw.storage.GatewayStorageLayer;
import io.spirula.rgw.storage.ObjectAttributeNames;
import io.spirula.rgw.storage.ObjectListing;
import io.spirula.rgw.storage.ObjectVersion;
import io.spirula.rgw.storage.SharedData;
import io.spirula.rgw.storage.StorageUsage;
import io.spirula.rgw.store.ScanPosition;
import io.spirula.rgw.store.TableSection;
import io.spirula.simulator.SimulationFailure;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * The users, buckets and object versions that a zone's clients can see. Reading it checks that each version has the
 * data that its client sent, and that the buckets' counters are right.
 *
 * @param lines one line for each user, bucket and version, in order
 * @param ids the ids of all versions
 * @param blobs the ids of the blobs that versions use
 */
record ZoneContents(List<String> lines, Set<String> ids, Set<String> blobs) {
    static ZoneContents read(SimRealm realm, SimZone zone, MultisiteWorkload clients) {
        ZoneContents contents = new ZoneContents(new ArrayList<>(), new TreeSet<>(), new TreeSet<>());
        GatewayStorageLayer gateway = zone.gateway();
        int pageEntries = zone.pageEntries;
        zone.pageEntries = Integer.MAX_VALUE;
        for (TableSection section : List.of(TableSection.USER, TableSection.USER_ALIAS, TableSection.OWNED_BUCKET)) {
            realm.await(ScanPosition.start(section).scan(gateway.metadata().root(), 1000))
                    .entries()
                    .forEach(entry -> contents.lines.add(
                            entry.column().utf8() + " " + entry.value().hex()));
        }
        for (Bucket bucket : realm.await(gateway.buckets().list("", "", 1000))) {
            contents.lines.add(bucket.toString());
            contents.read(realm, gateway.storage().objects(bucket), bucket, clients);
        }
        zone.pageEntries = pageEntries;
        return contents;
    }

    private void read(SimRealm realm, BucketObjects objects, Bucket bucket, MultisiteWorkload clients) {
        StorageUsage usage = StorageUsage.NONE;
        for (ObjectListing.Entry entry : realm.await(objects.listVersions(
                        new ObjectListing.Query(Bytes.EMPTY, Bytes.EMPTY, Bytes.EMPTY, null, 100_000)))
                .entries()) {
            ObjectVersion version = entry.version();
            String name = bucket.name() + "/" + entry.key().utf8() + " " + version.id();
            lines.add(name + (entry.latest() ? " latest " : " ")
                    + version.withoutMoveMark().moved("", ObjectVersion.DataLocation.NONE) + " "
                    + version.acl().hex());
            ids.add(version.id());
            if (!version.equals(realm.await(objects.find(entry.key(), version.id())))) {
                throw new SimulationFailure(name + " is listed, and cannot be found by its id");
            }
            if (version.deleteMarker()) {
                continue;
            }
            usage = usage.plus(StorageUsage.ofObject(version.size()));
            DataKey key = version.attribute(ObjectAttributeNames.ENCRYPTION) == null ? null : MultisiteWorkload.KEY;
            Bytes data = realm.await(objects.read(entry.key(), version, key, 0, version.size())
                    .thenCompose(source -> ByteAccumulator.all(source, size -> {})));
            if (!data.equals(clients.contents.getOrDefault(version.etag(), Bytes.EMPTY))) {
                throw new SimulationFailure(name + " has other data than its client sent");
            }
            List<BlobRef> used =
                    realm.await(objects.recorded(entry.key(), version)).blobs();
            used.forEach(blob -> blobs.add(blob.id()));
            SharedData.anchorsOf(used).forEach(anchor -> blobs.add(anchor.id()));
            Stream.ofNullable(version.content().slot())
                    .forEach(slot -> blobs.add(slot.pack().id()));
        }
        StorageUsage counted = realm.await(objects.usage());
        if (counted.objects() != usage.objects() || counted.bytes() != usage.bytes()) {
            throw new SimulationFailure("bucket " + bucket.name() + " counts " + counted + " instead of " + usage);
        }
    }

    /** Returns the first line in which two zones differ, or an empty text. */
    String difference(ZoneContents other) {
        for (int i = 0; i < Math.max(lines.size(), other.lines.size()); i++) {
            String own = i < lines.size() ? lines.get(i) : "nothing";
            String theirs = i < other.lines.size() ? other.lines.get(i) : "nothing";
            if (!own.equals(theirs)) {
                return "\n" + own + "\n" + theirs;
            }
        }
        return "";
    }
}
