package io.spirula.osd.daemon;

import io.spirula.common.command.CommandHandlerResult;
import io.spirula.common.command.CommandInvocation;
import io.spirula.common.command.Json;
import io.spirula.common.env.Clock;
import io.spirula.common.types.Errno;
import io.spirula.osd.pg.PgRegistry;
import io.spirula.osd.store.ObjectStore;
import java.util.function.Consumer;

/** Commands for an OSD's store and caches. Source of the answers: osd/OSD.cc, OSD::asok_command. */
record StoreCommands(ObjectStore store, PgRegistry pgs, Clock clock) {
    void register(OsdCommandRegistrar table) {
        table.addLater(
                "compact",
                "Commpact object store's omap. WARNING: Compaction probably slows your requests",
                this::compact);
        table.act("cache drop", "Drop all OSD caches", "rw", _ -> drop());
        table.show("cache status", "Get OSD caches statistics", this::status);
        table.act("flush_store_cache", "Flush bluestore internal cache", "rw", _ -> store.dropCaches());
    }

    private void compact(CommandInvocation call, Consumer<CommandHandlerResult> done) {
        long began = clock.nanoTime();
        boolean taken = store.compact(failure -> done.accept(
                failure == null
                        ? Json.answer(call, Json.object().put("elapsed_time", (clock.nanoTime() - began) / 1e9))
                        : CommandHandlerResult.refused(
                                Errno.EIO, "the compaction has failed: " + failure.getMessage())));
        if (!taken) {
            done.accept(CommandHandlerResult.refused(Errno.EBUSY, "the store is being compacted already"));
        }
    }

    private void drop() {
        pgs.byId().values().forEach(pg -> pg.contexts().forgetIdle());
        store.dropCaches();
    }

    /** Reports the cache status. Object data is not cached by the OSD, but by RocksDB and the kernel. */
    private Object status(CommandInvocation call) {
        int contexts = pgs.byId().values().stream()
                .mapToInt(pg -> pg.contexts().size())
                .sum();
        return Json.object()
                .put("object_ctx", contexts)
                .put("bluestore_onode", store.cacheStats().objects())
                .put("bluestore_buffers", 0);
    }
}
