package io.spirula.osd.store.extent;

import java.util.Arrays;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/**
 * A sorted, memory-bounded subset of all object numbers, for fsck or a rebuild of the store. Onodes are not stored in
 * number order, so each pass over them keeps the smallest remaining numbers that fit.
 */
public final class SortedObjectNumbers {
    /** The memory in bytes budgeted for one object number. Growing and sorting the array both need a second array. */
    private static final int NUMBER_BYTES = 2 * Long.BYTES;

    private final int capacity;
    private final long first;
    private long last = Long.MAX_VALUE;
    private long[] numbers = new long[1];
    private int size;

    private SortedObjectNumbers(long first, long memoryBytes) {
        this.first = first;
        capacity = Math.clamp(memoryBytes / NUMBER_BYTES, 8, 1 << 30);
    }

    /**
     * Sorts the numbers of {@code source} in several passes of at most {@code memoryBytes} each, and passes each sorted
     * range to {@code action}, in ascending order. Together the ranges cover all numbers from 0 on.
     *
     * @param source is called for each part, and passes the same numbers in any order to its argument
     */
    public static void inParts(Consumer<LongConsumer> source, long memoryBytes, Consumer<SortedObjectNumbers> action) {
        for (long first = 0; first >= 0; ) {
            SortedObjectNumbers part = new SortedObjectNumbers(first, memoryBytes);
            source.accept(part::add);
            Arrays.sort(part.numbers, 0, part.size);
            action.accept(part);
            first = part.last + 1; // overflows after the last part
        }
    }

    private void add(long number) {
        if (size == capacity) {
            Arrays.sort(numbers);
            size = capacity / 4 * 3;
            last = numbers[size - 1];
            size += numbers[size] == last ? 1 : 0; // A repeated number stays one.
        }
        if (first <= number && number <= last) {
            numbers = size < numbers.length ? numbers : Arrays.copyOf(numbers, Math.min(capacity, 2 * size));
            numbers[size++] = number;
        }
    }

    /** Returns the lower bound (inclusive) of the object numbers that this pass covers. */
    long first() {
        return first;
    }

    /** Returns the upper bound (inclusive) of the object numbers that this pass covers. */
    long last() {
        return last;
    }

    public boolean contains(long number) {
        return Arrays.binarySearch(numbers, 0, size, number) >= 0;
    }

    /** Passes the numbers that the source has more than once to {@code action}. */
    void eachRepeated(LongConsumer action) {
        for (int i = 1; i < size; i++) {
            if (numbers[i] == numbers[i - 1] && (i == 1 || numbers[i] != numbers[i - 2])) {
                action.accept(numbers[i]);
            }
        }
    }
}
