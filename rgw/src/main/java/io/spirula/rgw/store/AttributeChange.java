package io.spirula.rgw.store;

import io.spirula.common.encoding.Bytes;
import java.util.Collection;
import java.util.List;
import java.util.Map;

/**
 * An atomic change of a blob's attributes.
 *
 * @param expected the preconditions; an empty value stands for a missing attribute
 */
public record AttributeChange(Map<String, Bytes> expected, Map<String, Bytes> values, Collection<String> removed) {
    /** Returns the change that sets one attribute without a precondition. */
    public static AttributeChange setting(String name, Bytes value) {
        return new AttributeChange(Map.of(), Map.of(name, value), List.of());
    }
}
