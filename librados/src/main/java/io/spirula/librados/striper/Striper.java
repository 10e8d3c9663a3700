package io.spirula.librados.striper;

import io.spirula.common.encoding.Bytes;
import io.spirula.librados.IoCtx;
import io.spirula.librados.ListedObject;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * Stores objects of any size in many RADOS objects, in the format of libradosstriper and of {@code rados --striper}.
 * Immutable, cheap, and safe for use by several threads.
 *
 * <pre>{@code
 * Striper.of(io).object("film").upload(Path.of("film.mkv"));
 * }</pre>
 */
public final class Striper {
    private static final int PARALLELISM = 8;
    private static final int PARALLELISM_MAX = 1024;

    final IoCtx io;
    final StripeLayout layout;
    final int parallelism;

    private Striper(IoCtx io, StripeLayout layout, int parallelism) {
        this.io = io;
        this.layout = layout;
        this.parallelism = parallelism;
    }

    /**
     * {@return a striper with the default layout} Ceph: rados_striper_create.
     *
     * @param io the pool and the namespace. Its timeout applies to each RADOS operation, not to a whole transfer. If it
     *     is {@linkplain IoCtx#atSnapshot(long) at a snapshot}, the striper reads that snapshot.
     */
    public static Striper of(IoCtx io) {
        Objects.requireNonNull(io, "io");
        return new Striper(io, StripeLayout.DEFAULT, PARALLELISM);
    }

    /**
     * {@return a striper with another layout} Ceph: rados_striper_set_object_layout_stripe_unit and its siblings.
     *
     * @param other the layout of the objects that it creates or uploads; other objects keep theirs
     */
    public Striper withLayout(StripeLayout other) {
        Objects.requireNonNull(other, "other");
        return new Striper(io, other, parallelism);
    }

    /**
     * {@return a striper whose transfers have another number of blocks in flight} A block has up to 4 MiB, and a
     * transfer keeps one more than this number on the heap.
     *
     * @param blocks from 1 to 1,024; the default is 8
     * @throws IllegalArgumentException if the number is out of range
     */
    public Striper withParallelism(int blocks) {
        if (blocks < 1 || blocks > PARALLELISM_MAX) {
            throw new IllegalArgumentException(
                    "the parallelism must be from 1 to " + PARALLELISM_MAX + ", not " + blocks);
        }
        return new Striper(io, layout, blocks);
    }

    /**
     * {@return the handle of an object, which need not exist} This call does not ask the cluster.
     *
     * @param name the object's name
     */
    public StripedObject object(Bytes name) {
        return new StripedObject(new StripedParts(this, name), bytes -> {});
    }

    /**
     * {@return the handle of an object, which need not exist} This call does not ask the cluster.
     *
     * @param name the object's name, which is stored as UTF-8
     */
    public StripedObject object(String name) {
        return object(Bytes.of(name));
    }

    /**
     * Lists the striped objects of the namespace in hash order, as {@code rados --striper ls} does. The list includes
     * uploads that are in progress or whose client has died. Reads of these fail with ENOENT, and
     * {@link StripedObject#remove} frees their space. It also includes other objects with such names, as the first one
     * of an RBD image. Calls on these fail with EINVAL.
     *
     * @return a lazy stream, which throws {@link io.spirula.librados.RadosException} if a page cannot be fetched
     */
    public Stream<ListedObject> objects() {
        Bytes suffix = StripedParts.name(Bytes.EMPTY, 0);
        return io.objects().mapMulti((listed, striped) -> {
            int length = listed.name().size() - suffix.size();
            if (length > 0 && listed.name().slice(length, suffix.size()).equals(suffix)) {
                striped.accept(
                        new ListedObject(listed.namespace(), listed.name().slice(0, length), listed.locatorKey()));
            }
        });
    }
}
