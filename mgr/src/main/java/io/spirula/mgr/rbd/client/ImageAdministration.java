package io.spirula.mgr.rbd.client;

import static io.spirula.common.command.CommandPreconditions.refuseIf;

import io.spirula.common.command.CommandInvocation;
import io.spirula.common.command.Json;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.MalformedInput;
import io.spirula.common.rbd.SnapshotDescription;
import io.spirula.common.types.Errno;
import io.spirula.librados.RadosException;
import io.spirula.rbd.ImageOptions;
import io.spirula.rbd.Rbd;
import io.spirula.rbd.internal.Arguments;
import io.spirula.rbd.internal.ImageCreation;
import io.spirula.rbd.internal.ImageDirectory;
import io.spirula.rbd.internal.ImageHeader;
import io.spirula.rbd.internal.ImageLayout;
import io.spirula.rbd.internal.ImageOperations;
import io.spirula.rbd.internal.ImageView;
import io.spirula.rbd.internal.OpenImage;
import io.spirula.rbd.internal.RbdPoolNamespace;
import java.util.List;
import java.util.function.Consumer;

/**
 * The management API's operations on the images in one namespace. All methods block, and throw RadosException or
 * CommandException. Descriptions come from an image's own header alone, with bounded sizes, because tenants write it.
 */
public record ImageAdministration(RbdPoolNamespace pool) {
    private static final int NAME_LENGTH_MAX = 1024;
    private static final int SNAPSHOTS_MAX = 1024;
    private static final int WATCHERS_SHOWN = 20;

    /** Returns the pool's namespaces without the default one. */
    public List<String> namespaces() {
        return LibradosRbdBackend.namespaces(pool).stream().skip(1).toList();
    }

    /** Describes a page of the images whose names contain a text. An unreadable image has the field {@code error}. */
    public Json list(String search, long offset, int limit) {
        List<String> names = new ImageDirectory(pool)
                .names().stream().filter(name -> name.contains(search)).toList();
        return Json.object()
                .put("pool_name", pool.io().poolName())
                .put("total", names.size())
                .put(
                        "value",
                        names.stream()
                                .skip(offset)
                                .limit(limit)
                                .map(this::listed)
                                .toList());
    }

    private Json listed(String name) {
        if (name.length() > NAME_LENGTH_MAX || name.contains("/") || name.contains("@")) {
            return named(CommandInvocation.shown(name)).put("error", "the name is invalid");
        }
        try {
            return summary(name, find(name));
        } catch (RadosException | MalformedInput e) {
            if (e instanceof RadosException failure && LibradosRbdBackend.TEMPORARY.contains(failure.errno())) {
                throw e;
            }
            return named(name).put("error", CommandInvocation.shown(String.valueOf(e.getMessage())));
        }
    }

    private ImageHeader find(String name) {
        return new ImageDirectory(pool).find(name);
    }

    private Json named(String name) {
        return Json.object()
                .put("name", name)
                .put("pool_name", pool.io().poolName())
                .put("namespace", pool.io().namespace().utf8());
    }

    private Json summary(String name, ImageHeader image) {
        Decoder size = image.query("get_size", ImageHeader.HEAD);
        long dataPoolId = image.query("get_data_pool").u64();
        RbdPoolNamespace data = dataPoolId < 0 ? null : pool.other(dataPoolId, Bytes.EMPTY);
        return named(name)
                .put("id", CommandInvocation.shown(image.id()))
                .put("obj_size", 1L << size.u8())
                .put("size", size.u64())
                .put("data_pool", data == null ? null : data.io().poolName())
                .put("timestamp", image.query("get_create_timestamp").time().toString())
                .put("snapshot_count", image.snapshotIds().size());
    }

    /** Describes an image with its features, its snapshots, and the clients that have it open. */
    public Json describe(String name) {
        ImageHeader image = manageable(name);
        long features = image.query("get_features", ImageHeader.HEAD).u64();
        List<Json> snapshots = image.snapshots().stream()
                .filter(SnapshotDescription::isOfUser)
                .map(one -> Json.object()
                        .put("id", one.id())
                        .put("name", one.name().utf8())
                        .put("size", one.sizeBytes())
                        .put("timestamp", one.created().toString()))
                .toList();
        return summary(name, image)
                .put("features_name", ImageView.featureNames(features))
                .put("snapshots", snapshots)
                .put("watchers", watchers(name));
    }

    private ImageHeader manageable(String name) {
        ImageHeader image = find(name);
        refuseIf(
                image.snapshotIds().size() > SNAPSHOTS_MAX,
                Errno.E2BIG,
                "the image has more than " + SNAPSHOTS_MAX + " snapshots: use the rbd tool");
        return image;
    }

    /** Returns some of the clients that have an image open. */
    public List<String> watchers(String name) {
        return pool.io().listWatchers(Bytes.of(find(name).header())).stream()
                .limit(WATCHERS_SHOWN)
                .map(watcher -> watcher.client() + " at " + watcher.addr())
                .toList();
    }

    /** Returns the options for new images. The pool's tenants can set them. */
    public ImageOptions defaultOptions() {
        return Rbd.of(pool.io()).defaultOptions();
    }

    /** Creates an image. {@link Rbd} is unfit for the manager, because it trusts headers, also when it cleans up. */
    public void create(String name, long sizeBytes, ImageOptions options) {
        ImageLayout layout = ImageLayout.of(options.objectSize(), options.stripeUnit(), options.stripeCount());
        long features = ImageView.featureMask(options.features());
        new ImageCreation(pool, Arguments.name(name), layout, features, options.dataPool())
                .create(Arguments.bytes(sizeBytes), _ -> {});
    }

    public void grow(String name, long sizeBytes) {
        change(name, image -> image.resize(Arguments.bytes(sizeBytes), false, _ -> {}));
    }

    public void createSnapshot(String name, String snapshot) {
        change(name, image -> image.createSnapshot(Arguments.name(snapshot)));
    }

    public void removeSnapshot(String name, String snapshot) {
        change(name, image -> image.removeSnapshot(snapshot));
    }

    /** Changes an image within the limits of the manager's tasks, which exclude a separate data pool. */
    private void change(String name, Consumer<ImageOperations> change) {
        try (OpenImage image = OpenImage.forWriting(manageable(name))) {
            change.accept(new ImageOperations(image));
        } catch (RadosException e) {
            refuseIf(
                    e.is(Errno.EOPNOTSUPP),
                    Errno.EINVAL,
                    "the manager cannot change this image (" + CommandInvocation.shown(e.detail())
                            + "): use the rbd tool");
            throw e;
        }
    }
}
