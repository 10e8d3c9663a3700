package io.spirula.osd.op;

import io.spirula.common.pg.PgLogEntry;
import io.spirula.osd.store.ObjectChange;
import java.util.List;

/** A PG log entry together with the object store changes that it records. */
public record LogEntryWithChanges(PgLogEntry entry, List<ObjectChange> changes) {}
