package io.spirula.rgw.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.encoding.Bytes;
import io.spirula.rgw.stream.UserThrottle;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

class SectionScannerTest {

    @Test
    void entriesOfLaterPagesDoNotKeepTheirPages() {
        MemoryStore store = new MemoryStore();
        store.createTable("t").join();
        Table table = store.table("t");
        for (int i = 0; i < 10; i++) {
            table.commit(new RowCompareAndSet(Bytes.of("row" + i))
                            .put(new CellAddress(TableSection.CURRENT), Bytes.zeros(1 << 20)))
                    .join();
        }
        UserThrottle slicing = new UserThrottle() {
            @Override
            public String user() {
                return "anna";
            }

            @Override
            @SuppressWarnings("unchecked") // A scan asks only for pages.
            public <T> CompletableFuture<T> call(int bytes, Supplier<CompletableFuture<T>> call) {
                return call.get().thenApply(page -> (T) inOneArray((Table.Page) page));
            }
        };
        SectionScanner scan =
                new SectionScanner(new ThrottledTable(table, slicing), TableSection.CURRENT, Bytes.EMPTY, 1);

        long keptBytes = 0;
        for (var entry = scan.peek().join(); entry != null; entry = scan.peek().join()) {
            keptBytes += entry.row().backingArray().length;
            scan.advance();
        }
        assertThat(keptBytes).isBetween(1L, (long) Table.PAGE_BYTES);
    }

    private static Table.Page inOneArray(Table.Page page) {
        return new Table.Page(
                page.entries().stream()
                        .map(e -> new Table.Entry(
                                Bytes.concat(List.of(e.row(), e.value()))
                                        .slice(0, e.row().size()),
                                e.column(),
                                e.value()))
                        .toList(),
                page.more());
    }
}
