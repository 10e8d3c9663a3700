package io.spirula.osd.store.kv;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.osd.store.ObjectStore;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Describes the packed part of an omap. A page is one database value with many consecutive entries, so that a large
 * batch costs the database few keys. Other entries have one key each. Pages do not overlap. If a page and an individual
 * entry have the same key, the page is newer: {@link OmapPageChanges} unpacks a page before a key in its range changes.
 *
 * @param number the number that begins the keys of the pages; the last key in a page follows it. 0 if the omap has
 *     never had a page
 * @param count the number of pages, or more
 * @param last the greatest key that a page has had
 */
public record PackedOmapDescriptor(long number, int count, Bytes last) {
    public static final PackedOmapDescriptor NONE = new PackedOmapDescriptor(0, 0, Bytes.EMPTY);

    /**
     * The maximum number of omap pages that a long listing reads with one database seek. Reading ahead pays off because
     * a seek costs more than reading several pages.
     */
    private static final int MAX_PAGES_PER_SEEK = 12;

    /** A range scan over the column family that stores omaps. */
    public interface OmapRangeScanner {
        /** Passes the entries from {@code first} up to {@code end} to a visitor, until that returns false. */
        void each(byte[] first, byte[] end, BiPredicate<byte[], byte[]> visitor);
    }

    /** One database value with consecutive omap entries in ascending order, each in Ceph's encoding. */
    record Page(Bytes last, Bytes pairs) {
        Bytes first() {
            return new Decoder(pairs).bytes();
        }

        /** Returns the value of a key, or null if this page does not have the key. */
        @Nullable
        Bytes find(Bytes key) {
            Cursor at = new Cursor(List.of(this), key);
            return Objects.equals(key, at.key) ? at.value : null;
        }
    }

    /**
     * Returns the database key of an omap entry or page: {@code number} in big-endian order, followed by {@code name}.
     */
    public static byte[] key(long number, Bytes name) {
        byte[] key = new byte[Long.BYTES + name.size()];
        ByteBuffer.wrap(key).putLong(number);
        name.copyTo(key, Long.BYTES);
        return key;
    }

    /** Returns the smallest key in the database that begins with a number. */
    public static byte[] start(long number) {
        return key(number, Bytes.EMPTY);
    }

    /** Returns the number with which a database key begins. Missing bytes count as zeros. */
    public static long numberOf(Bytes key) {
        long number = 0;
        for (int i = 0; i < Long.BYTES; i++) {
            number = number << Byte.SIZE | (i < key.size() ? key.get(i) & 0xff : 0);
        }
        return number;
    }

    private static Bytes name(byte[] key) {
        return Bytes.wrap(key, Long.BYTES, key.length - Long.BYTES);
    }

    /** Returns whether any omap page may contain {@code key} or a greater key. */
    public boolean reach(Bytes key) {
        return count > 0 && key.compareTo(last) <= 0;
    }

    /**
     * Returns the first omap page whose last key is at least {@code key} and passes {@code accepts}, or null if there
     * is none.
     */
    @Nullable
    Page next(OmapRangeScanner db, Bytes key, Predicate<Bytes> accepts) {
        List<Page> found = reach(key) ? read(db, key, 1, accepts) : List.of();
        return found.isEmpty() ? null : found.getFirst();
    }

    /**
     * Passes all pairs of the omap from a key on to a visitor, until that returns false.
     *
     * @param singles the number that begins the keys of the individually stored entries
     */
    public void visit(OmapRangeScanner db, long singles, Bytes first, BiPredicate<Bytes, Bytes> visitor) {
        Bytes from = first;
        for (int wanted = 1; reach(from); wanted = Math.min(MAX_PAGES_PER_SEEK, 4 * wanted)) {
            List<Page> run = read(db, from, wanted, _ -> true);
            if (run.isEmpty()) {
                break;
            }
            Cursor at = new Cursor(run, from);
            Bytes end = ObjectStore.keyAfter(run.getLast().last);
            db.each(
                    key(singles, from),
                    key(singles, end),
                    (key, value) -> at.merge(name(key), Bytes.wrap(value), visitor));
            if (!at.visitBefore(end, visitor)) {
                return;
            }
            from = end;
        }
        db.each(key(singles, from), start(singles + 1), (key, value) -> visitor.test(name(key), Bytes.wrap(value)));
    }

    /** Returns up to {@code most} omap pages whose last keys are at least {@code key} and pass {@code accepts}. */
    private List<Page> read(OmapRangeScanner db, Bytes key, int most, Predicate<Bytes> accepts) {
        List<Page> run = new ArrayList<>(most);
        db.each(
                key(number, key),
                start(number + 1),
                (stored, pairs) -> !accepts.test(name(stored))
                        || run.add(new Page(name(stored), Bytes.wrap(pairs))) && run.size() < most);
        return run;
    }

    /** An iterator over the entries of consecutive omap pages. */
    static final class Cursor {
        private final Iterator<Page> pages;
        private Decoder rest;

        /** The key of the next pair; null after the last one. */
        private @Nullable Bytes key;

        private Bytes value = Bytes.EMPTY;

        /** False once a visitor has ended the visit. */
        private boolean goesOn = true;

        Cursor(List<Page> run, Bytes first) {
            pages = run.iterator();
            rest = new Decoder(pages.next().pairs);
            advance();
            visitBefore(first, (_, _) -> true);
        }

        private void advance() {
            if (!rest.hasRemaining() && pages.hasNext()) {
                rest = new Decoder(pages.next().pairs);
            }
            key = rest.remaining() > 0 ? rest.bytes() : null;
            value = key != null ? rest.bytes() : Bytes.EMPTY;
        }

        /** Visits the next pairs with keys before {@code end}. Returns false if the visit has ended. */
        boolean visitBefore(Bytes end, BiPredicate<Bytes, Bytes> visitor) {
            while (goesOn && key != null && key.compareTo(end) < 0) {
                goesOn = visitor.test(key, value);
                advance();
            }
            return goesOn;
        }

        /**
         * Merges an individually stored omap entry into the iteration: visits the pages' entries before it, and then
         * the entry itself unless a page supersedes it.
         */
        private boolean merge(Bytes single, Bytes its, BiPredicate<Bytes, Bytes> visitor) {
            goesOn = visitBefore(single, visitor) && (Objects.equals(single, key) || visitor.test(single, its));
            return goesOn;
        }
    }

    public void encode(Encoder out) {
        out.u64(number).u32(count).bytes(last);
    }

    public static PackedOmapDescriptor decode(Decoder in) {
        return new PackedOmapDescriptor(in.u64(), in.i32(), in.name());
    }
}
