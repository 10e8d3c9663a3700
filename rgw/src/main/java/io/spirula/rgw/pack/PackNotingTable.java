package io.spirula.rgw.pack;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.env.Clock;
import io.spirula.rgw.store.CellAddress;
import io.spirula.rgw.store.ForwardingTable;
import io.spirula.rgw.store.GatewayStore;
import io.spirula.rgw.store.RowCompareAndSet;
import io.spirula.rgw.store.Table;
import io.spirula.rgw.store.TableSection;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/**
 * A bucket index whose commits also keep the {@link PackNote}s of their small versions. A change must expect the old
 * value of each version that it writes.
 *
 * @param intake gets the note of each new small version that may have been committed
 */
public record PackNotingTable(
        Table table,
        GatewayStore store,
        SmallVersionFormat format,
        Clock clock,
        RandomGenerator random,
        String bucketId,
        Supplier<PackIntake> intake)
        implements ForwardingTable {
    private record StoredVersion(SmallVersionFormat.SmallVersion version, int bytes) {}

    @Override
    public CompletableFuture<Boolean> commit(RowCompareAndSet change) {
        Map<String, StoredVersion> before = versions(change, change.expected());
        Map<String, StoredVersion> after = versions(change, change.values());
        List<String> removedClasses = new ArrayList<>();
        before.forEach((order, old) -> {
            PackSlot slot = old.version.slot();
            boolean stays = after.remove(order) != null;
            if (slot != null) {
                new PackNote.Changed(slot.pack(), random.nextLong()).addTo(change);
            } else if (!stays) {
                change.remove(PackNote.Unpacked.cell(order));
                removedClasses.add(old.version.storageClass());
            }
        });
        List<PackNote.Unpacked> added = new ArrayList<>();
        for (StoredVersion now : after.values()) {
            if (now.version.slot() == null && store.keepsPacks()) {
                added.add(PackNote.Unpacked.of(
                        change.row(), now.version, now.bytes, random.nextLong() | 1, clock.steadyNow()));
                added.getLast().addTo(change);
            }
        }
        return table.commit(change).whenComplete((held, error) -> {
            if (error != null || held) {
                added.forEach(version -> intake.get().add(bucketId, version));
                removedClasses.forEach(storageClass -> intake.get().removed(bucketId, storageClass));
            }
        });
    }

    /** Returns, by sort key, the small versions among the old or the new values of the cells that a change writes. */
    private Map<String, StoredVersion> versions(RowCompareAndSet change, Map<CellAddress, Optional<Bytes>> cells) {
        Map<String, StoredVersion> found = new TreeMap<>();
        cells.forEach((cell, value) -> {
            if ((cell.section() == TableSection.CURRENT || cell.section() == TableSection.VERSION)
                    && change.values().containsKey(cell)) {
                value.map(format::decode)
                        .ifPresent(small -> found.put(
                                small.order(),
                                new StoredVersion(small, value.get().size())));
            }
        });
        return found;
    }
}
