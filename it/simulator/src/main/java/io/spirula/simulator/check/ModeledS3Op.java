package io.spirula.simulator.check;

import io.spirula.common.encoding.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * An S3 request to a bucket, modeled for the linearizability checker. The model represents the whole bucket as one
 * {@link ObjectState}, whose omap maps each object key to its ETag. The result of a write is the HTTP status.
 */
public sealed interface ModeledS3Op extends ModeledOperation {
    /** The result of a read from a bucket that does not exist. */
    Result NO_BUCKET = new Result(0, ObjectState.ABSENT);

    /** The state of an existing bucket without objects. */
    ObjectState EMPTY = ObjectState.ABSENT.withOmap(all -> {});

    /** Creates the bucket, or does nothing if it exists. */
    record CreateBucket() implements ModeledS3Op {}

    /** Deletes the bucket if it is empty, or does nothing if it does not exist. */
    record DeleteBucket() implements ModeledS3Op {}

    /**
     * A PutObject request that stores an object with this ETag.
     *
     * @param exclusively whether the object must not exist, as with If-None-Match: *
     */
    record Put(Bytes key, Bytes etag, boolean exclusively) implements ModeledS3Op {}

    record Delete(Bytes key) implements ModeledS3Op {}

    /** A DeleteObject request with If-Match: *. */
    record DeleteExisting(Bytes key) implements ModeledS3Op {}

    /** A CopyObject request whose source is its target. It leaves the data as it is. */
    record CopyOntoItself(Bytes key) implements ModeledS3Op {}

    /** A GetObject request. The state in its result contains only the requested key. */
    record Get(Bytes key) implements ModeledS3Op {}

    @Override
    default Effect on(ObjectState before) {
        return switch (this) {
            case CreateBucket c -> new Effect(before.exists() ? before : EMPTY, Result.of(200));
            case DeleteBucket d ->
                before.omap().isEmpty()
                        ? new Effect(ObjectState.ABSENT, Result.of(204))
                        : new Effect(before, Result.of(409));
            case Put p
            when before.exists() ->
                p.exclusively && before.omap().containsKey(p.key)
                        ? new Effect(before, Result.of(412))
                        : new Effect(before.withOmap(all -> all.put(p.key, p.etag)), Result.of(200));
            case Delete d when before.exists() -> new Effect(before.withOmap(all -> all.remove(d.key)), Result.of(204));
            case Get g
            when before.exists() ->
                new Effect(before, found(g.key, before.omap().get(g.key)));
            case Get g -> new Effect(before, NO_BUCKET);
            case CopyOntoItself c -> new Effect(before, Result.of(before.omap().containsKey(c.key) ? 200 : 404));
            case DeleteExisting d ->
                before.omap().containsKey(d.key) ? new Delete(d.key).on(before) : new Effect(before, Result.of(404));
            case Put p -> new Effect(before, Result.of(404));
            case Delete d -> new Effect(before, Result.of(404));
        };
    }

    /** Returns the result of a read that finds an object with this ETag, or none if it is null. */
    static Result found(Bytes key, @Nullable Bytes etag) {
        return new Result(0, etag == null ? EMPTY : EMPTY.withOmap(all -> all.put(key, etag)));
    }

    @Override
    default boolean writes() {
        return !(this instanceof Get);
    }
}
