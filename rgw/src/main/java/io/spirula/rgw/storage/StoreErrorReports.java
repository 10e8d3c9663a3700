package io.spirula.rgw.storage;

import io.spirula.common.stream.ReactorLink;
import io.spirula.rgw.store.StoreException;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** Passes the store errors that requests meet on any reactor to one observer on the gateway's main reactor. */
public final class StoreErrorReports {
    private final StoreErrorReports main;
    private final ReactorLink toMain;
    private volatile BiConsumer<Bucket, StoreException> observer = (bucket, error) -> {};

    /** @param main the instance on the main reactor; null for that one itself */
    StoreErrorReports(@Nullable StoreErrorReports main, ReactorLink toMain) {
        this.main = main == null ? this : main;
        this.toMain = toMain;
    }

    /** Registers the observer. It replaces an earlier one. */
    public void observe(BiConsumer<Bucket, StoreException> next) {
        main.observer = next;
    }

    /** Reports that a request has found something of a bucket missing or unreadable. */
    public void report(Bucket bucket, StoreException error) {
        toMain.execute(() -> main.observer.accept(bucket, error));
    }
}
