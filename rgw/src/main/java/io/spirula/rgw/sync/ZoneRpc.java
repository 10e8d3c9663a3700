package io.spirula.rgw.sync;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Codec;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.rgw.rotation.KeyUseScan;
import io.spirula.rgw.rotation.KeyZone;
import io.spirula.rgw.scrub.StoredDataReader;
import io.spirula.rgw.storage.Bucket;
import io.spirula.rgw.store.CellAddress;
import io.spirula.rgw.store.ScanPosition;
import io.spirula.rgw.store.Table;
import io.spirula.rgw.sync.replica.BucketReplica;
import io.spirula.rgw.sync.replica.ReplicatedVersionState;
import io.spirula.rgw.sync.replica.VersionTransfer;
import io.spirula.rgw.zone.Period;
import io.spirula.rgw.zone.SyncBacklog;
import io.spirula.rgw.zone.ZoneJson;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One RPC between zones, with the codecs of its request and its response. This file defines the whole multisite
 * protocol.
 */
record ZoneRpc<Q, A>(String name, Codec<Q> request, Codec<A> response) {
    /** Exchanges the current periods of two zones. A zone outside the period may make this call, too. */
    static final ZoneRpc<HelloRequest, HelloResponse> HELLO = new ZoneRpc<>(
            "hello", Codec.of(HelloRequest::encode, HelloRequest::decode), ZoneJson.codec(HelloResponse.class));

    /** Tests that the peer zone is reachable. The request and the response are empty. */
    static final ZoneRpc<String, String> PING = json("ping", String.class, String.class);

    /** Asks the master zone to commit a changed period, and returns the result. */
    static final ZoneRpc<Period, Period> PERIOD = json("period", Period.class, Period.class);

    /** Asks the master zone to commit a change of the metadata. */
    static final ZoneRpc<MetadataCommitRequest, MetadataCommitResponse> COMMIT =
            json("commit", MetadataCommitRequest.class, MetadataCommitResponse.class);

    /** Returns a number that changes with the master zone's metadata. The request is empty. */
    static final ZoneRpc<String, Long> GENERATION = json("generation", String.class, Long.class);

    /** Returns a page of the master zone's metadata, unless it has the given digest. */
    static final ZoneRpc<MetadataPageRequest, MetadataPageResponse> METADATA =
            json("metadata", MetadataPageRequest.class, MetadataPageResponse.class);

    /**
     * Sends object versions with their data to the peer zone. The encoding is binary, because this is most of the
     * traffic.
     */
    static final ZoneRpc<List<OfferedVersion>, List<OfferedVersionResult>> OFFER = new ZoneRpc<>(
            "offer",
            Codec.of(OfferedVersion::encodeAll, OfferedVersion::decodeAll),
            Codec.of(
                    (receipts, out) ->
                            out.list(receipts, (r, o) -> o.u64(r.next).string(r.problem)),
                    in -> in.list(i -> new OfferedVersionResult(i.u64(), i.string()))));

    /** Compares a page of a bucket index with the peer zone's, and returns which version states the peer lacks. */
    static final ZoneRpc<BucketPageRequest, CompareResponse> COMPARE =
            json("compare", BucketPageRequest.class, CompareResponse.class);

    /** Returns the version states in one page of the peer zone's bucket index. */
    static final ZoneRpc<BucketPageRequest, BucketPageResponse> ITEMS =
            json("items", BucketPageRequest.class, BucketPageResponse.class);

    /** Reads ranges of object data in the peer zone, and returns their checksums. */
    static final ZoneRpc<ChecksumsRequest, ChecksumsResponse> CHECKSUMS =
            json("checksums", ChecksumsRequest.class, ChecksumsResponse.class);

    /** Returns whether a bucket has objects or unsent changes in the peer zone. Either prevents its deletion. */
    static final ZoneRpc<BucketName, BucketEmptinessResponse> CONTENTS =
            json("contents", BucketName.class, BucketEmptinessResponse.class);

    /** Merges the key rings of two zones. */
    static final ZoneRpc<KeyZone.Offer, KeyZone.RingState> KEYS =
            new ZoneRpc<>("keys", KeyZone.Offer.CODEC, KeyZone.RingState.CODEC);

    /** Continues a scan that counts or rewraps what the ring's keys wrap in the peer zone. */
    static final ZoneRpc<KeyUseScan.Progress, KeyUseScan.Progress> KEY_USES =
            json("key-uses", KeyUseScan.Progress.class, KeyUseScan.Progress.class);

    private static <Q, A> ZoneRpc<Q, A> json(String name, Class<Q> question, Class<A> answer) {
        return new ZoneRpc<>(name, ZoneJson.codec(question), ZoneJson.codec(answer));
    }

    /**
     * The request of {@link #HELLO}: the sender's period and sync backlog.
     *
     * @param backlog the sender's changes that the receiver lacks; null if they have not been counted again
     */
    record HelloRequest(Period period, @Nullable SyncBacklog backlog) {
        private static final Codec<List<SyncBacklog.PendingChange>> LISTED =
                DeflatedListCodec.list(ZoneJson.codec(SyncBacklog.PendingChange.class));

        private void encode(Encoder out) {
            out.bytes(ZoneJson.write(new HelloRequest(period, backlog == null ? null : backlog.withList(List.of()))));
            out.put(LISTED, backlog == null ? List.of() : backlog.listed());
        }

        private static HelloRequest decode(Decoder in) {
            HelloRequest head = ZoneJson.read(in.bytes(), HelloRequest.class);
            List<SyncBacklog.PendingChange> listed = in.get(LISTED);
            return new HelloRequest(head.period, head.backlog == null ? null : head.backlog.withList(listed));
        }
    }

    record HelloResponse(Period period, long nowMs) {}

    /** A metadata cell with its value, which is null if the cell is empty. */
    record MetadataCellValue(CellAddress cell, @Nullable Bytes value) {}

    /**
     * A conditional metadata change that is forwarded to the master zone.
     *
     * @param wanted the cells whose current values the response must contain
     */
    record MetadataCommitRequest(
            Bytes row, List<MetadataCellValue> expected, List<MetadataCellValue> values, List<CellAddress> wanted) {}

    record MetadataCommitResponse(boolean held, List<MetadataCellValue> values) {}

    record MetadataPageRequest(ScanPosition from, Bytes digest) {}

    /**
     * A page of the master zone's metadata; {@code same} is set, and the entries are omitted, if the caller's digest
     * matches.
     *
     * @param next the position of the next page; null at the section's end
     */
    record MetadataPageResponse(
            boolean same,
            List<Table.Entry> entries,
            @Nullable ScanPosition next) {}

    record BucketName(String tenant, String name, String id) {
        static BucketName of(Bucket bucket) {
            return new BucketName(bucket.tenant(), bucket.name(), bucket.id());
        }

        @Override
        public String toString() {
            return tenant.isEmpty() ? name : tenant + "/" + name;
        }
    }

    record OfferedVersion(BucketName bucket, VersionTransfer shipment) {
        /**
         * Encodes the metadata of the offered versions, without their data. It is compressed, because with small
         * objects it would take a tenth of the bandwidth.
         */
        private static final Codec<List<OfferedVersion>> HEADS =
                DeflatedListCodec.list(Codec.of(OfferedVersion::encodeHead, OfferedVersion::decodeHead));

        private void encodeHead(Encoder out) {
            out.string(bucket.tenant).string(bucket.name).string(bucket.id);
            out.put(ReplicatedVersionState.CODEC, shipment.item()).u64(shipment.first());
        }

        private static OfferedVersion decodeHead(Decoder in) {
            return new OfferedVersion(
                    new BucketName(in.string(), in.string(), in.string()),
                    new VersionTransfer(in.get(ReplicatedVersionState.CODEC), Bytes.EMPTY, in.u64(), List.of()));
        }

        private static void encodeAll(List<OfferedVersion> parcels, Encoder out) {
            out.put(HEADS, parcels);
            parcels.forEach(p -> out.bytes(p.shipment.body()).list(p.shipment.pieces(), (piece, o) -> o.bytes(piece)));
        }

        private static List<OfferedVersion> decodeAll(Decoder in) {
            List<OfferedVersion> parcels = new ArrayList<>();
            for (OfferedVersion head : in.get(HEADS)) {
                VersionTransfer empty = head.shipment;
                parcels.add(new OfferedVersion(
                        head.bucket,
                        new VersionTransfer(
                                empty.item(), in.bytes().compact(), empty.first(), in.list(Decoder::bytes))));
            }
            return parcels;
        }
    }

    /**
     * The receiver's result for one version in an {@link #OFFER}.
     *
     * @param next the index of the next data piece needed, or {@link BucketReplica#COMPLETE}
     * @param problem the reason why the version was not stored; empty if it was
     */
    record OfferedVersionResult(long next, String problem) {}

    /**
     * A request to compare or list one page of a bucket index.
     *
     * @param items encoded version states that the receiver may lack; none in the first call for a page
     */
    record BucketPageRequest(BucketName bucket, ScanPosition from, Bytes digest, List<Bytes> items) {}

    /**
     * The response of {@link #COMPARE}.
     *
     * @param lacking the indexes of the request's version states that the receiver lacks
     */
    record CompareResponse(boolean same, List<Integer> lacking) {}

    record ChecksumsRequest(BucketName bucket, List<StoredDataReader.Range> ranges) {}

    /** The response of {@link #CHECKSUMS}, with one outcome for each range of the request. */
    record ChecksumsResponse(List<StoredDataReader.Outcome> outcomes) {}

    record BucketPageResponse(List<Bytes> items, @Nullable ScanPosition next) {}

    /**
     * The response of {@link #CONTENTS}: whether the bucket has objects, and whether its sync log has entries.
     *
     * @param pending whether the bucket's log has entries
     */
    record BucketEmptinessResponse(boolean objects, boolean pending) {}
}
