package io.spirula.rgw.policy;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The kinds of operations that a user is allowed: Ceph's op_mask. */
public record OperationMask(boolean read, boolean write, boolean delete) {
    public static final OperationMask ALL = new OperationMask(true, true, true);

    /** Parses a list such as "read, write". Ignores unknown words, as Ceph does. Returns all kinds for null. */
    public static OperationMask of(@Nullable String text) {
        if (text == null) {
            return ALL;
        }
        List<String> words = List.of(text.split("[, ]+"));
        boolean all = words.contains("*");
        return new OperationMask(
                all || words.contains("read"), all || words.contains("write"), all || words.contains("delete"));
    }

    @Override
    public String toString() {
        List<String> words = new ArrayList<>();
        if (read) {
            words.add("read");
        }
        if (write) {
            words.add("write");
        }
        if (delete) {
            words.add("delete");
        }
        return words.isEmpty() ? "<none>" : String.join(", ", words);
    }
}
