package io.spirula.mon.service;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.env.ManualReactor;
import io.spirula.mon.paxos.PaxosDriver;
import io.spirula.mon.paxos.PaxosSettings;
import io.spirula.mon.store.MemoryKeyValueStore;
import io.spirula.mon.store.StoreTransaction;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class PaxosProposalQueueTest {
    private final ManualReactor reactor = new ManualReactor();
    private final MemoryKeyValueStore store = new MemoryKeyValueStore();
    private final PaxosDriver paxos = new PaxosDriver(
            store,
            (transaction, durable) -> {
                store.apply(transaction);
                reactor.execute(durable);
            },
            reactor,
            new PaxosSettings(Duration.ofSeconds(5), Duration.ofSeconds(10), Duration.ofSeconds(10)),
            new PaxosDriver.PeerLink((rank, message) -> {}, () -> Bytes.EMPTY, (rank, report) -> {}));
    private final PaxosProposalQueue proposals = new PaxosProposalQueue(paxos, reactor, List.of());

    @Test
    void aReplyWaitsForTheCommitOfUnversionedChanges() {
        paxos.listen(proposals, why -> {});
        proposals.lead();
        paxos.lead(2, 0, new TreeSet<>(List.of(0)), 1);
        reactor.settle();

        List<Long> storedAtReply = new ArrayList<>();
        proposals.commitUnversioned(new StoreTransaction().put("prefix", "key", 7));
        proposals.whenCommitted(() -> storedAtReply.add(store.number("prefix", "key")));
        reactor.settle();
        assertThat(storedAtReply).containsExactly(7L);
    }
}
