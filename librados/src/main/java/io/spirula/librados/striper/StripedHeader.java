package io.spirula.librados.striper;

import io.spirula.common.encoding.Bytes;
import io.spirula.librados.WriteOperation;
import java.util.List;
import java.util.Map;

/**
 * The layout and the size of a striped object, which are attributes of its first RADOS object. Source:
 * libradosstriper/RadosStriperImpl.cc.
 *
 * <p>An object has no size attribute from the start of its upload or removal until the end. libradosstriper then
 * reports ENOENT, too. Instead the object has the attribute {@link #RESERVED}, by which any client can remove its
 * parts.
 *
 * @param size the object's size in bytes; if it is not complete, the size beyond which it has no parts
 */
record StripedHeader(StripeLayout layout, long size, boolean isComplete) {
    static final String SIZE = "striper.size";
    static final String RESERVED = "striper.reserved";
    static final String LOCK = "striper.lock";
    private static final String STRIPE_UNIT = "striper.layout.stripe_unit";
    private static final String STRIPE_COUNT = "striper.layout.stripe_count";
    private static final String OBJECT_SIZE = "striper.layout.object_size";

    static final List<String> ATTRIBUTES =
            List.of(STRIPE_UNIT, STRIPE_COUNT, OBJECT_SIZE, SIZE, RESERVED, "lock." + LOCK);

    /**
     * Decodes the attributes of a first RADOS object.
     *
     * @throws IllegalArgumentException if they are malformed
     */
    static StripedHeader decode(Map<Bytes, Bytes> attributes) {
        boolean isComplete = attributes.containsKey(Bytes.of(SIZE));
        if (!isComplete && !attributes.containsKey(Bytes.of(RESERVED))) {
            return new StripedHeader(StripeLayout.DEFAULT, 0, false);
        }
        StripeLayout layout = new StripeLayout(
                Integer.parseInt(text(attributes, STRIPE_UNIT)),
                Integer.parseInt(text(attributes, STRIPE_COUNT)),
                Integer.parseInt(text(attributes, OBJECT_SIZE)));
        long size = Long.parseLong(text(attributes, isComplete ? SIZE : RESERVED));
        if (size < 0) {
            throw new IllegalArgumentException("negative size: " + size);
        }
        return new StripedHeader(layout, size, isComplete);
    }

    private static String text(Map<Bytes, Bytes> attributes, String name) {
        return attributes.getOrDefault(Bytes.of(name), Bytes.EMPTY).utf8();
    }

    static Bytes text(long number) {
        return Bytes.of(Long.toString(number));
    }

    /** Adds the steps that replace the header of an object. */
    WriteOperation encode(WriteOperation operation) {
        String obsolete = isComplete ? RESERVED : SIZE;
        return operation
                .setXattr(STRIPE_UNIT, text(layout.stripeUnit()))
                .setXattr(STRIPE_COUNT, text(layout.stripeCount()))
                .setXattr(OBJECT_SIZE, text(layout.objectSize()))
                .setXattr(isComplete ? SIZE : RESERVED, text(size))
                .removeXattr(obsolete);
    }

    /** Returns the number of RADOS objects that the object can have. */
    long parts() {
        return Math.max(1, layout.ofFile().objectCount(size));
    }
}
