package io.spirula.osd.daemon;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.maps.InitialOsdMap;
import io.spirula.common.maps.OsdMap;
import io.spirula.common.maps.OsdMapIncremental;
import io.spirula.common.message.mon.OsdMapMessage;
import io.spirula.common.types.ObjectId;
import io.spirula.common.types.Uuid;
import io.spirula.osd.OsdException;
import io.spirula.osd.store.CollectionId;
import io.spirula.osd.store.ObjectChange;
import io.spirula.osd.store.ObjectStore;
import io.spirula.osd.store.StoreException;
import io.spirula.osd.store.Transaction;
import io.spirula.osd.store.memory.MemoryStore;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class OsdMapReceiverTest {
    private static final Uuid FSID = Uuid.random(new Random(1));

    private final List<String> asked = new ArrayList<>();
    private final List<Integer> activated = new ArrayList<>();
    private final OsdMap first =
            InitialOsdMap.of(FSID, Instant.EPOCH, 3).toBuilder().epoch(1).build();
    private final MemoryStore store = new MemoryStore(new MemoryStore.CommittedContents(), Runnable::run);
    private int kept = 120;
    private OsdMapReceiver feed;

    @BeforeEach
    void aNewOsd() {

        OsdMetaStore.initialize(store, FSID, 0, FSID, () -> {});
        feed = new OsdMapReceiver(
                OsdMetaStore.open(store), store, OsdMap.empty(FSID), () -> kept, new OsdMapReceiver.MapListener() {
                    @Override
                    public void advance(OsdMap map) {}

                    @Override
                    public void activate(OsdMap map) {
                        activated.add(map.epoch());
                    }

                    @Override
                    public void request(int fromEpoch) {
                        asked.add("from " + fromEpoch);
                    }

                    @Override
                    public void requestWhole(int epoch) {
                        asked.add("whole " + epoch);
                    }
                });
        handle(new OsdMapMessage(FSID, Map.of(), Map.of(1, first.encoded()), 1, 1, Map.of()));
    }

    private void handle(OsdMapMessage... batch) {
        feed.handle(List.of(batch));
    }

    @Test
    void onlyTheLastMapOfABatchIsActivated() {
        OsdMapIncremental second = OsdMapIncremental.after(first).build().sealed(first);
        OsdMap two = first.apply(second);
        OsdMapIncremental third = OsdMapIncremental.after(two).build().sealed(two);
        handle(increments(Map.of(2, second.encoded())), increments(Map.of(3, third.encoded())));
        handle(increments(Map.of(3, third.encoded())));
        assertThat(activated).containsExactly(1, 3);
        assertThat(asked).isEmpty();
    }

    private static OsdMapMessage increments(Map<Integer, Bytes> increments) {
        return new OsdMapMessage(FSID, increments, Map.of(), 1, 3, Map.of());
    }

    @Test
    void incrementsThatLeadWhereTheySayAreFollowed() {
        OsdMapIncremental second = OsdMapIncremental.after(first).build().sealed(first);
        OsdMap two = first.apply(second);
        OsdMapIncremental third = OsdMapIncremental.after(two).build().sealed(two);
        handle(increments(Map.of(2, second.encoded(), 3, third.encoded())));
        assertThat(feed.current().epoch()).isEqualTo(3);
        assertThat(asked).isEmpty();
    }

    @Test
    void oneThatLeadsElsewhereIsAskedForWhole() {
        OsdMapIncremental second = OsdMapIncremental.after(first).build().sealed(first);
        OsdMap two = first.apply(second);
        OsdMapIncremental third = OsdMapIncremental.after(two).fullCrc(77).build();
        handle(increments(Map.of(2, second.encoded(), 3, third.encoded())));
        assertThat(feed.current().epoch()).isEqualTo(2);
        assertThat(asked).containsExactly("whole 3");
        OsdMap three = two.apply(third);
        handle(new OsdMapMessage(FSID, Map.of(), Map.of(3, three.encoded()), 1, 3, Map.of()));
        assertThat(feed.current().epoch()).isEqualTo(3);
        assertThat(feed.current().crc()).isEqualTo(three.crc());
    }

    private OsdMap follow(OsdMap from, int to, int oldest) {
        OsdMap last = from;
        while (last.epoch() < to) {
            OsdMapIncremental next = OsdMapIncremental.after(last).build().sealed(last);
            last = last.apply(next);
            handle(new OsdMapMessage(
                    FSID, Map.of(last.epoch(), next.encoded()), Map.of(), oldest, last.epoch(), Map.of()));
        }
        return last;
    }

    @Test
    void oldMapsThatAreReadFromTheStoreDoNotAllStayInMemory() {
        follow(first, 200, 1);
        OsdMap decoded = feed.map(1);
        assertThat(feed.map(1)).isSameAs(decoded);
        for (int epoch = 2; epoch < 100; epoch++) {
            assertThat(feed.map(epoch)).isNotNull();
        }
        assertThat(feed.map(1)).isNotNull().isNotSameAs(decoded);
    }

    @Test
    void mapsThatTheMonitorsStillHaveAreKeptWhateverAnotherHasAndOthersAreForgotten() {
        OsdMap last = follow(first, 600, 1);
        assertThat(feed.map(1)).isNotNull();
        last = follow(last, 601, 90);
        assertThat(feed.map(89)).isNull();
        assertThat(feed.map(90)).isNotNull();
        last = follow(last, 603, 1); // from an OSD with older maps
        assertThat(feed.map(90)).isNotNull();
        follow(last, 640, 639);
        assertThat(feed.map(519)).isNull();
        assertThat(feed.map(520)).as("so many are kept").isNotNull();
        kept = 1;
        follow(feed.current(), 641, 639);
        assertThat(feed.map(540)).isNull();
        assertThat(feed.map(541)).as("a hundred are always kept").isNotNull();
        OsdMapMessage told = feed.since(631);
        assertThat(told).isNotNull();
        assertThat(told.oldest()).isEqualTo(639);
        assertThat(told.incrementals()).hasSize(10);
    }

    @Test
    void theOldMapOfAnImportedPgGoesWithTheFirstTrimAfterTheStart() {
        follow(first, 200, 50);
        store.submit(new Transaction().add(OsdMetaStore.olderMap(1, first.encoded())), () -> {});
        OsdMetaStore meta = OsdMetaStore.open(store);
        assertThat(meta.full(1)).isNotNull();

        Transaction transaction = new Transaction();
        meta.trim(51, transaction);
        store.submit(transaction, () -> {});

        assertThat(meta.full(1)).isNull();
        assertThat(meta.full(51)).isNotNull();
    }

    /**
     * Seed 503457 of the simulator: a member had left and come back in the maps that were left out, so that its PG
     * never began anew.
     */
    @Test
    void mapsThatTheMonitorsStillHaveAreNotLeftOut() {
        OsdMap nine =
                InitialOsdMap.of(FSID, Instant.EPOCH, 3).toBuilder().epoch(9).build();
        handle(new OsdMapMessage(FSID, Map.of(), Map.of(9, nine.encoded()), 2, 9, Map.of()));
        assertThat(feed.current().epoch()).isEqualTo(1);
        assertThat(asked).containsExactly("from 2");
        handle(new OsdMapMessage(FSID, Map.of(), Map.of(9, nine.encoded()), 3, 9, Map.of()));
        assertThat(feed.current().epoch()).isEqualTo(9);
    }

    /** Removes the map or the increment of an epoch, as the rebuild of a damaged database does. */
    private void lose(String name, int epoch) {
        ObjectId object = ObjectId.head(-1, Bytes.EMPTY, Bytes.EMPTY, Bytes.of(name), 0);
        store.submit(
                new Transaction()
                        .add(
                                CollectionId.META,
                                new ObjectChange.OmapRemove(object, List.of(Bytes.of("%010d".formatted(epoch)))))
                        .add(
                                CollectionId.META,
                                new ObjectChange.OmapSet(
                                        object, new TreeMap<>(Map.of(ObjectStore.INCOMPLETE, Bytes.EMPTY)))),
                () -> {});
    }

    @Test
    void lostMapsAreComputedFromIncrementsOrTrimmed() {
        OsdMap last = follow(first, 9, 1);
        lose("osdmaps", 3);
        lose("inc_osdmaps", 3);
        lose("osdmaps", 8);
        lose("osdmaps", 9);
        OsdMetaStore.open(store).restoreLostMaps();

        OsdMetaStore meta = OsdMetaStore.open(store);
        assertThat(meta.oldest()).isEqualTo(4);
        assertThat(meta.full(2)).isNull();
        assertThat(meta.full(9)).isEqualTo(last.encoded());
    }

    @Test
    void aStoreWithoutItsNewestMapIsRefused() {
        follow(first, 9, 1);
        lose("osdmaps", 9);
        lose("inc_osdmaps", 9);
        assertThatThrownBy(OsdMetaStore.open(store)::restoreLostMaps)
                .isInstanceOf(StoreException.class)
                .hasMessage("the OSD map of epoch 9 is lost");
    }

    @Test
    void theMonitorsOfAnotherClusterAreNotObeyed() {
        feed.requireSameCluster(FSID);
        Uuid other = Uuid.random(new Random(2));
        assertThatThrownBy(() -> feed.requireSameCluster(other))
                .isInstanceOf(OsdException.class)
                .hasMessageContaining("belongs to cluster " + FSID)
                .hasMessageContaining(other.toString());
    }
}
