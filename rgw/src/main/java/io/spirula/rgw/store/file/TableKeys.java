package io.spirula.rgw.store.file;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.store.repair.KeyValueSalvager.LostKeyRange;
import io.spirula.rgw.store.CellAddress;
import io.spirula.rgw.store.Table;
import io.spirula.rgw.store.TableSection;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * The keys of one table in the database. They sort in the order of the table's entries:
 *
 * <pre>
 * name 00                              the table exists; has a value if the table is sealed
 * name 00 01 counter                   a counter
 * name 00 section row 00 00 column     an entry; a zero byte in the row becomes 00 ff
 * </pre>
 */
final class TableKeys {
    private static final byte COUNTERS = 1;

    private final byte[] prefix;

    TableKeys(String name) {
        prefix = (name + '\0').getBytes(StandardCharsets.US_ASCII);
    }

    /** Returns the table to which a key belongs. */
    static TableKeys of(Bytes key) {
        int end = 0;
        while (key.get(end) != 0) {
            end++;
        }
        return new TableKeys(key.slice(0, end).utf8());
    }

    String name() {
        return new String(prefix, 0, prefix.length - 1, StandardCharsets.US_ASCII);
    }

    /** Returns the key that exists if the table exists. It is also the table's first key. */
    Bytes table() {
        return Bytes.wrap(prefix);
    }

    /** Returns a key after all keys of the table. */
    Bytes end() {
        byte[] end = prefix.clone();
        end[end.length - 1]++;
        return Bytes.wrap(end);
    }

    Bytes counters() {
        return section(COUNTERS);
    }

    /** Returns a key after all counters. */
    Bytes countersEnd() {
        return section((byte) (COUNTERS + 1));
    }

    Bytes counter(String name) {
        byte[] text = name.getBytes(StandardCharsets.UTF_8);
        byte[] key = Arrays.copyOf(prefix, prefix.length + 1 + text.length);
        key[prefix.length] = COUNTERS;
        System.arraycopy(text, 0, key, prefix.length + 1, text.length);
        return Bytes.wrap(key);
    }

    String counterName(Bytes key) {
        return key.slice(prefix.length + 1, key.size() - prefix.length - 1).utf8();
    }

    /** Returns whether a lost range has keys of this table. */
    boolean overlaps(LostKeyRange gap) {
        return gap.overlaps(prefix, end().toArray());
    }

    /** Returns whether a lost range has keys of one section. */
    boolean overlaps(LostKeyRange gap, TableSection section) {
        return gap.overlaps(sectionStart(section).toArray(), sectionEnd(section).toArray());
    }

    /** Returns the prefix of all entries of a section. */
    Bytes sectionStart(TableSection section) {
        return section(section.code());
    }

    /** Returns a key after all entries of a section. */
    Bytes sectionEnd(TableSection section) {
        return section((byte) (section.code() + 1));
    }

    private Bytes section(byte code) {
        byte[] key = Arrays.copyOf(prefix, prefix.length + 1);
        key[prefix.length] = code;
        return Bytes.wrap(key);
    }

    Bytes entry(Bytes row, CellAddress cell) {
        int zeros = 0;
        for (int i = 0; i < row.size(); i++) {
            zeros += row.get(i) == 0 ? 1 : 0;
        }
        byte[] key = Arrays.copyOf(
                prefix,
                prefix.length + 1 + row.size() + zeros + 2 + cell.column().size());
        int at = prefix.length;
        key[at++] = cell.section().code();
        for (int i = 0; i < row.size(); i++) {
            key[at++] = row.get(i);
            if (row.get(i) == 0) {
                key[at++] = (byte) 0xff;
            }
        }
        cell.column().copyTo(key, at + 2);
        return Bytes.wrap(key);
    }

    Table.Entry decode(Bytes key, Bytes value) {
        byte[] row = new byte[key.size()];
        int size = 0;
        int at = prefix.length + 1;
        while (key.get(at) != 0 || key.get(at + 1) != 0) {
            row[size++] = key.get(at);
            at += key.get(at) == 0 ? 2 : 1;
        }
        at += 2;
        return new Table.Entry(Bytes.wrap(row, 0, size), key.slice(at, key.size() - at), value);
    }
}
