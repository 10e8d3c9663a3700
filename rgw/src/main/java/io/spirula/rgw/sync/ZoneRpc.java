package io.spirula.rgw.sync;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Codec;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.rgw.gateway.Bucket;
import io.spirula.rgw.replica.BucketReplica;
import io.spirula.rgw.replica.VersionState;
import io.spirula.rgw.replica.VersionTransfer;
import io.spirula.rgw.store.Cell;
import io.spirula.rgw.store.ScanPosition;
import io.spirula.rgw.store.Table;
import io.spirula.rgw.zone.Period;
import io.spirula.rgw.zone.SyncBacklog;
import io.spirula.rgw.zone.ZoneJson;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A kind of request between zones, with the types of its question and its answer. This file is the whole protocol. */
record ZoneRpc<Q, A>(String name, Codec<Q> question, Codec<A> answer) {
    /** Exchanges the periods. A zone outside the period may make this call, too. */
    static final ZoneRpc<Hello, Greeting> HELLO =
            new ZoneRpc<>("hello", Codec.of(Hello::encode, Hello::decode), ZoneJson.codec(Greeting.class));

    /** Does nothing. The question and the answer are empty. */
    static final ZoneRpc<String, String> PING = json("ping", String.class, String.class);

    /** Asks the master zone to commit a changed period, and returns the result. */
    static final ZoneRpc<Period, Period> PERIOD = json("period", Period.class, Period.class);

    /** Asks the master zone to commit a change of the metadata. */
    static final ZoneRpc<Change, Outcome> COMMIT = json("commit", Change.class, Outcome.class);

    /** Returns a number that changes with the master zone's metadata. The question is empty. */
    static final ZoneRpc<String, Long> GENERATION = json("generation", String.class, Long.class);

    /** Returns a page of the master zone's metadata, unless it has the given digest. */
    static final ZoneRpc<Range, Entries> METADATA = json("metadata", Range.class, Entries.class);

    /** Sends states of versions with their data. It is not JSON, because it is most of the traffic. */
    static final ZoneRpc<List<Parcel>, List<Receipt>> OFFER = new ZoneRpc<>(
            "offer",
            Codec.of(Parcel::encodeAll, Parcel::decodeAll),
            Codec.of(
                    (receipts, out) ->
                            out.list(receipts, (r, o) -> o.u64(r.next).string(r.problem)),
                    in -> in.list(i -> new Receipt(i.u64(), i.string()))));

    /** Compares a page of a bucket. */
    static final ZoneRpc<Probe, Verdict> COMPARE = json("compare", Probe.class, Verdict.class);

    /** Returns a page of a bucket. */
    static final ZoneRpc<Probe, Items> ITEMS = json("items", Probe.class, Items.class);

    /** Returns whether a bucket may be deleted. */
    static final ZoneRpc<BucketName, Contents> CONTENTS = json("contents", BucketName.class, Contents.class);

    private static <Q, A> ZoneRpc<Q, A> json(String name, Class<Q> question, Class<A> answer) {
        return new ZoneRpc<>(name, ZoneJson.codec(question), ZoneJson.codec(answer));
    }

    /** @param backlog the sender's changes that the receiver lacks; null if they have not been counted again */
    record Hello(Period period, @Nullable SyncBacklog backlog) {
        private static final Codec<List<SyncBacklog.Change>> LISTED = DeflatedList.list(
                ZoneJson.codec(SyncBacklog.Change.class), change -> List.of(change.tenant(), change.bucket()));

        private void encode(Encoder out) {
            out.bytes(ZoneJson.write(new Hello(period, backlog == null ? null : backlog.withList(List.of()))));
            out.put(LISTED, backlog == null ? List.of() : backlog.listed());
        }

        private static Hello decode(Decoder in) {
            Hello head = ZoneJson.read(in.bytes(), Hello.class);
            List<SyncBacklog.Change> listed = in.get(LISTED);
            return new Hello(head.period, head.backlog == null ? null : head.backlog.withList(listed));
        }
    }

    record Greeting(Period period, long nowMs) {}

    /** A cell with its value, which is null if there is none. */
    record Value(Cell cell, @Nullable Bytes value) {}

    /** @param wanted the cells whose values the answer has */
    record Change(Bytes row, List<Value> expected, List<Value> values, List<Cell> wanted) {}

    record Outcome(boolean held, List<Value> values) {}

    record Range(ScanPosition from, Bytes digest) {}

    /** @param next the place of the next page; null at the section's end */
    record Entries(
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

    record Parcel(BucketName bucket, VersionTransfer shipment) {
        /** The parcels without their data. They are much alike, and would take a tenth of a link with small objects. */
        private static final Codec<List<Parcel>> HEADS =
                DeflatedList.list(Codec.of(Parcel::encodeHead, Parcel::decodeHead), Parcel::bucket);

        private void encodeHead(Encoder out) {
            out.string(bucket.tenant).string(bucket.name).string(bucket.id);
            out.put(VersionState.CODEC, shipment.item()).u64(shipment.first());
        }

        private static Parcel decodeHead(Decoder in) {
            return new Parcel(
                    new BucketName(in.string(), in.string(), in.string()),
                    new VersionTransfer(in.get(VersionState.CODEC), Bytes.EMPTY, in.u64(), List.of()));
        }

        private static void encodeAll(List<Parcel> parcels, Encoder out) {
            out.put(HEADS, parcels);
            parcels.forEach(p -> out.bytes(p.shipment.body()).list(p.shipment.pieces(), (piece, o) -> o.bytes(piece)));
        }

        private static List<Parcel> decodeAll(Decoder in) {
            List<Parcel> parcels = new ArrayList<>();
            for (Parcel head : in.get(HEADS)) {
                VersionTransfer empty = head.shipment;
                parcels.add(new Parcel(
                        head.bucket,
                        new VersionTransfer(
                                empty.item(), in.bytes().compact(), empty.first(), in.list(Decoder::bytes))));
            }
            return parcels;
        }
    }

    /**
     * @param next the result of {@link BucketReplica#merge}
     * @param problem the reason why the parcel was not stored; empty if it was
     */
    record Receipt(long next, String problem) {}

    /** @param items encoded states that the receiver may lack; none in the first call for a page */
    record Probe(BucketName bucket, ScanPosition from, Bytes digest, List<Bytes> items) {}

    /** @param lacking the indexes of the probe's items that are news to the receiver */
    record Verdict(boolean same, List<Integer> lacking) {}

    record Items(List<Bytes> items, @Nullable ScanPosition next) {}

    /** @param pending whether the bucket's log has entries */
    record Contents(boolean objects, boolean pending) {}
}
