package io.spirula.librados.admin;

/**
 * The limits of a pool. The cluster enforces them some seconds after they have been reached.
 *
 * @param bytes the most bytes of data, without their copies; 0 for no limit
 * @param objects the most objects; 0 for no limit
 */
public record Quota(long bytes, long objects) {
    /** No limits. */
    public static final Quota NONE = new Quota(0, 0);

    /**
     * {@return this quota with another limit of data}
     *
     * @param limit the most bytes, or 0
     */
    public Quota withBytes(long limit) {
        return new Quota(limit, objects);
    }

    /**
     * {@return this quota with another limit of objects}
     *
     * @param limit the most objects, or 0
     */
    public Quota withObjects(long limit) {
        return new Quota(bytes, limit);
    }
}
