package io.spirula.mds.request;

import io.spirula.common.encoding.Bytes;
import io.spirula.mds.hook.FsEvent;
import io.spirula.mds.state.Metadata;
import io.spirula.mds.store.Table;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.function.Consumer;

/** The ordered events of a file system. An event is durable together with its change. The newest million are kept. */
public final class EventLog {
    private static final Bytes KEY = Bytes.of("last_event");
    private static final int PER_TABLE = 4096;
    private static final int TABLES = 256;

    private final Metadata fs;
    private long last;

    public EventLog(Metadata fs) {
        this.fs = fs;
    }

    public void load(Map<Bytes, Bytes> globals) {
        last = Table.number(globals.getOrDefault(KEY, Table.key(0)));
    }

    FsEvent append(FsEvent change) {
        FsEvent event = change.withSeq(++last);
        fs.journal().put(new Table(Table.Kind.EVENTS, last / PER_TABLE), Table.key(last), FsEvent.CODEC.toBytes(event));
        fs.journal().put(Table.GLOBALS, KEY, Table.key(last));
        if (last % PER_TABLE == 0 && last / PER_TABLE >= TABLES) {
            fs.journal().drop(new Table(Table.Kind.EVENTS, last / PER_TABLE - TABLES));
        }
        return event;
    }

    /** Reads some of the durable events after a position; none if there are no more. */
    public void read(long after, Consumer<List<FsEvent>> then) {
        long end = last;
        long first = Math.max(Math.min(after, end) + 1, (end / PER_TABLE - TABLES + 1) * PER_TABLE);
        var table = new Table(Table.Kind.EVENTS, first / PER_TABLE);
        Consumer<NavigableMap<Bytes, Bytes>> select = records -> then.accept(records.values().stream()
                .map(FsEvent.CODEC::fromBytes)
                .filter(e -> first <= e.seq() && e.seq() <= end)
                .toList());
        fs.journal().sync(() -> fs.tables().readAll(table, select));
    }
}
