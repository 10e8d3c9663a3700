package io.spirula.osd.store;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Decoder;

/**
 * The value of a {@link ObjectChange.LogAppend}: the 32-bit length of its entries, the entries, and a summary. Several
 * pages can be joined into one that has all their entries and the last summary.
 *
 * @param entries encoded log entries, one after the other
 * @param summary the state after the last entry, which replaces all earlier summaries; may be empty
 */
public record LogPage(Bytes entries, Bytes summary) {
    /**
     * Splits an encoded page into its parts, which share its array.
     *
     * @throws io.spirula.common.encoding.MalformedInput if the page is truncated
     */
    public static LogPage decode(Bytes page) {
        Decoder in = new Decoder(page);
        return new LogPage(in.bytes(), in.rest());
    }
}
