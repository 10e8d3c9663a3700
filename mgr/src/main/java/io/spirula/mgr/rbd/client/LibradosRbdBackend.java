package io.spirula.mgr.rbd.client;

import static io.spirula.common.config.ClientConf.RBD_MIRRORING_MAX_MIRRORING_SNAPSHOTS;
import static io.spirula.common.config.ClientConf.RBD_MOVE_TO_TRASH_ON_REMOVE;
import static io.spirula.common.config.GlobalConf.KEY;

import io.spirula.common.command.CommandException;
import io.spirula.common.command.CommandInvocation;
import io.spirula.common.config.Config;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.MalformedInput;
import io.spirula.common.env.Clock;
import io.spirula.common.message.mgr.RbdImageIoStats;
import io.spirula.common.rbd.FeatureBits;
import io.spirula.common.rbd.TrashEntry;
import io.spirula.common.types.Errno;
import io.spirula.librados.IoCtx;
import io.spirula.librados.Rados;
import io.spirula.librados.RadosException;
import io.spirula.librados.ReadOperation;
import io.spirula.librados.WriteOperation;
import io.spirula.librados.internal.RadosCalls;
import io.spirula.mgr.client.ClientRuntime;
import io.spirula.mgr.rbd.ImageTask;
import io.spirula.mgr.rbd.RbdBackend;
import io.spirula.rbd.internal.ImageDirectory;
import io.spirula.rbd.internal.ImageHeader;
import io.spirula.rbd.internal.ImageOperations;
import io.spirula.rbd.internal.ImageRemoval;
import io.spirula.rbd.internal.ImageSpec;
import io.spirula.rbd.internal.ImageView;
import io.spirula.rbd.internal.MirrorSnapshotCreator;
import io.spirula.rbd.internal.NamespaceMirrorSettings;
import io.spirula.rbd.internal.OpenImage;
import io.spirula.rbd.internal.QueryLimit;
import io.spirula.rbd.internal.RbdPoolNamespace;
import io.spirula.rbd.internal.TenantRights;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.DoubleConsumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Implements the manager's operations on rbd images with librados. Each call runs on its own thread; the caller limits
 * their number.
 */
public final class LibradosRbdBackend implements RbdBackend {
    private static final Logger LOG = LoggerFactory.getLogger(LibradosRbdBackend.class);
    private static final Bytes TASKS = Bytes.of("rbd_task");
    private static final int IMAGES_A_PAGE = 1024;
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    /**
     * The maximum combined length of an rbd image's name, id and namespace in Prometheus labels. Clients can choose
     * very long names, so images that exceed the limit get no metrics.
     */
    private static final int MAX_LABELS_LENGTH = 400;

    /**
     * The maximum number of rbd tasks that are loaded from one pool. It protects the manager's memory, because any
     * client of the pool can store tasks there.
     */
    private static final int STORED_MAX = 10_000;

    /**
     * The errnos that abort the listing of a whole pool, such as timeouts and missing permissions. Other errors concern
     * only one namespace, which is then skipped.
     */
    static final Set<Integer> TEMPORARY =
            Set.of(Errno.ETIMEDOUT, Errno.ESHUTDOWN, Errno.EINTR, Errno.EAGAIN, Errno.EPERM, Errno.EACCES);

    /**
     * Sets each namespace's minimum share when a pool's mirrored images are listed. The limit {@link #NAMES_MAX} is
     * divided by the number of namespaces, but by no more than this.
     */
    private static final int SHARES_MAX = 10;

    /** The maximum number of namespaces, and of mirrored images, that are read from one pool. */
    private static final int NAMES_MAX = 100_000;

    private final Config config;
    private final Clock clock;
    private final ClientRuntime runtime;
    private final TenantRights tenants;
    private final Map<Long, QueryLimit> queries = new ConcurrentHashMap<>();
    private @Nullable CompletableFuture<Rados> connection;
    private volatile boolean closed;

    public LibradosRbdBackend(Config config, Clock clock, ClientRuntime runtime, TenantRights tenants) {
        this.tenants = tenants;
        this.runtime = runtime;
        this.clock = clock;
        this.config = config.with(Map.of("client_mount_timeout", "30", "rados_mon_op_timeout", "30"));
    }

    @Override
    public CompletableFuture<StoredTasks> stored(String pool) {
        return call(client -> {
            List<ImageTask> tasks = new ArrayList<>();
            AtomicLong last = new AtomicLong();
            AtomicInteger read = new AtomicInteger();
            Map<String, String> incomplete = readEach(namespaces(open(client, pool, "")), namespace -> {
                IoCtx io = open(client, pool, namespace).io();
                Map.Entry<Bytes, Bytes> entry = next(io, Bytes.EMPTY);
                int end = Math.min(STORED_MAX, read.get() + TASKS_OF_A_NAMESPACE_MAX);
                for (; entry != null && read.get() < end; entry = next(io, entry.getKey())) {
                    read.incrementAndGet();
                    String key = entry.getKey().utf8();
                    last.accumulateAndGet(key.matches("0[0-9A-F]{15}") ? Long.parseLong(key, 16) : 0, Math::max);
                    ImageTask task =
                            entry.getValue().size() > TASK_BYTES_MAX ? null : ImageTask.decode(entry.getValue());
                    // A client that may write here must not get images elsewhere removed.
                    if (task != null
                            && task.key().equals(entry.getKey())
                            && task.spec().pool().equals(pool)
                            && task.spec().namespace().equals(namespace)) {
                        tasks.add(task);
                    }
                }
            });
            int ignored = read.get() - tasks.size();
            if (ignored > 0) {
                LOG.warn("ignoring {} tasks in pool {}: they name no image of their namespace", ignored, pool);
            }
            if (!incomplete.isEmpty()) {
                LOG.warn("cannot read all tasks of {} namespaces in pool {}", incomplete.size(), pool);
            }
            return new StoredTasks(tasks, last.get());
        });
    }

    /**
     * Calls {@code reader} for each namespace and continues after errors, so that one corrupt namespace cannot hide the
     * others. Returns the errors by namespace.
     */
    private static Map<String, String> readEach(List<String> namespaces, Consumer<String> reader) {
        Map<String, String> errors = new TreeMap<>();
        for (String namespace : namespaces) {
            try {
                reader.accept(namespace);
            } catch (RadosException | MalformedInput e) {
                if (e instanceof RadosException failure && TEMPORARY.contains(failure.errno())) {
                    throw e;
                }
                errors.put(namespace, CommandInvocation.shown(String.valueOf(e.getMessage())));
                LOG.debug("cannot read the namespace {}", CommandInvocation.shown(namespace), e);
            }
        }
        return errors;
    }

    /**
     * Returns the first omap entry after the key {@code after} in the object {@code rbd_task}, or null at the end.
     * Entries are read one at a time, because a client may have stored huge values.
     */
    private static Map.@Nullable Entry<Bytes, Bytes> next(IoCtx io, Bytes after) {
        ReadOperation operation = new ReadOperation();
        var page = operation.omap(after, Bytes.EMPTY, 1);
        var found = RadosCalls.orNull(() -> io.operate(TASKS, operation).get(page));
        return found == null
                ? null
                : found.entries().entrySet().stream().findFirst().orElse(null);
    }

    /** Returns the namespaces of a pool that may have images, including the default one. */
    static List<String> namespaces(RbdPoolNamespace pool) {
        List<String> all = new ArrayList<>(List.of(""));
        all.addAll(pool.names("rbd_namespace", "namespace_list", NAMES_MAX, in -> in.list(Decoder::string)));
        return all;
    }

    @Override
    public CompletableFuture<Map<RbdImageIoStats.ImageId, String>> names(String pool) {
        return call(client -> {
            Map<RbdImageIoStats.ImageId, String> names = new LinkedHashMap<>();
            readEach(namespaces(open(client, pool, "")), namespace -> {
                RbdPoolNamespace directory = open(client, pool, namespace);
                Bytes after = Bytes.EMPTY;
                for (int left = RbdImageIoStats.IMAGES_MAX - names.size(); left > 0; left -= IMAGES_A_PAGE) {
                    Map<Bytes, String> page = images(directory, after, Math.min(left, IMAGES_A_PAGE));
                    for (Map.Entry<Bytes, String> image : page.entrySet()) {
                        after = image.getKey();
                        if (after.size() + image.getValue().length() + namespace.length() <= MAX_LABELS_LENGTH) {
                            names.put(
                                    new RbdImageIoStats.ImageId(directory.io().poolId(), namespace, image.getValue()),
                                    after.utf8());
                        }
                    }
                    if (page.size() < IMAGES_A_PAGE) {
                        break;
                    }
                }
            });
            return names;
        });
    }

    /** Returns the ids of the images whose names follow {@code after}, in the order of the names. */
    private static Map<Bytes, String> images(RbdPoolNamespace pool, Bytes after, int count) {
        Decoder page = pool.find(
                RbdPoolNamespace.DIRECTORY, "dir_list", in -> in.bytes(after).u64(count));
        return page == null ? Map.of() : new TreeMap<>(page.map(Decoder::name, Decoder::string));
    }

    @Override
    public CompletableFuture<PrecheckResult> find(ImageSpec spec, ImageTask.Action action) {
        return call(client -> {
            RbdPoolNamespace pool = open(client, spec.pool(), spec.namespace());
            return action == ImageTask.Action.TRASH_REMOVE
                    ? findTrashed(new ImageHeader(pool, spec.image()))
                    : findNamed(pool, spec, action);
        });
    }

    private static PrecheckResult findTrashed(ImageHeader image) {
        if (image.trashEntry() == null) {
            return new PrecheckResult("", asPython(Errno.ENOENT, "error retrieving image from trash"));
        }
        if (image.exists() && !image.snapshotIds().isEmpty() && image.hasForeignDataPool()) {
            return new PrecheckResult(
                    image.id(),
                    unsupported("snapshots in a data pool that not all writers of the image's pool may use"));
        }
        return new PrecheckResult(image.id(), image.isMirrored() ? unsupported("mirrored images") : null);
    }

    private static PrecheckResult findNamed(RbdPoolNamespace pool, ImageSpec spec, ImageTask.Action action) {
        ImageHeader image = new ImageHeader(pool, pool.lookUp(RbdPoolNamespace.DIRECTORY, "dir_get_id", spec.image()));
        if (image.id().isEmpty()) {
            boolean isOld = image.hasObject(spec.image() + ".rbd");
            return new PrecheckResult(
                    "",
                    isOld
                            ? unsupported("images of format 1")
                            : asPython(Errno.ENOENT, "Image " + spec + " does not exist"));
        }
        if (action == ImageTask.Action.FLATTEN) {
            return new PrecheckResult(image.id(), flattenRefusal(image, spec));
        }
        CommandException refusal = null;
        List<Long> snapshots = RadosCalls.orNull(image::snapshotIds);
        if (image.isMirrored()) {
            refusal = unsupported("mirrored images");
        } else if (snapshots != null && !snapshots.isEmpty()) {
            refusal = asPython(Errno.EBUSY, "Image " + spec + " has snapshots");
        } else if (pool.movesToTrashOnRemove()) {
            refusal = unsupported("pools with " + RBD_MOVE_TO_TRASH_ON_REMOVE.name());
        }
        return new PrecheckResult(image.id(), refusal);
    }

    private static @Nullable CommandException flattenRefusal(ImageHeader image, ImageSpec spec) {
        if (!image.usesParent(ImageHeader.HEAD)) {
            return asPython(Errno.ENOENT, "Image " + spec + " does not have a parent");
        }
        try {
            ImageView.load(image, ImageHeader.HEAD).checkWritable();
            return null;
        } catch (RadosException e) {
            if (e.is(Errno.EOPNOTSUPP)) {
                return unsupported("this kind (" + CommandInvocation.shown(e.detail()) + ")");
            }
            throw e;
        }
    }

    /** Returns an EOPNOTSUPP error with the message that makes ceph-csi fall back to removing the image itself. */
    private static CommandException unsupported(String what) {
        return new CommandException(Errno.EOPNOTSUPP, "No handler found for tasks of " + what + ": use the rbd tool");
    }

    /** Returns an error whose message is formatted like an exception of Ceph's Python binding {@code rbd}. */
    private static CommandException asPython(int errno, String what) {
        String kind = switch (errno) {
            case Errno.EPERM -> "permission error";
            case Errno.ENOENT -> "image not found";
            case Errno.EBUSY -> "image is busy";
            case Errno.EROFS -> "read-only image";
            case Errno.ENOTEMPTY -> "image has snapshots";
            case Errno.EOPNOTSUPP -> "operation not supported";
            default -> "";
        };
        return new CommandException(
                errno, "[errno " + errno + "] " + (kind.isEmpty() ? what : "RBD " + kind + " (" + what + ")"));
    }

    @Override
    public CompletableFuture<Void> store(ImageTask task) {
        return run(client -> open(client, task).io().setOmap(TASKS, Map.of(task.key(), task.encode())));
    }

    @Override
    public CompletableFuture<Void> deleteTask(ImageTask task) {
        WriteOperation removal = new WriteOperation().removeOmap(List.of(task.key()));
        return run(client -> RadosCalls.ifExists(() -> open(client, task).io().operate(TASKS, removal)));
    }

    @Override
    public CompletableFuture<TaskResult> execute(ImageTask task, BooleanSupplier canceled, DoubleConsumer progress) {
        return call(client -> {
            RbdPoolNamespace pool = RadosCalls.orNull(() -> open(client, task));
            if (pool == null) {
                return TaskResult.NO_IMAGE;
            }
            ImageHeader image = new ImageHeader(pool, task.imageId());
            ImageRemoval removal = new ImageRemoval(clock, () -> closed || canceled.getAsBoolean());
            try {
                boolean found = switch (task.action()) {
                    case REMOVE -> removal.removeNamed(image, task.spec().image(), progress);
                    case TRASH_REMOVE -> removal.removeTrashed(image, progress);
                    case FLATTEN -> flatten(image, canceled, progress);
                };
                return found ? TaskResult.DONE : TaskResult.NO_IMAGE;
            } catch (CancellationException e) {
                return TaskResult.CANCELED;
            } catch (RadosException why) {
                if (why.is(Errno.ESHUTDOWN)) {
                    throw why;
                }
                String what = switch (task.action()) {
                    case REMOVE -> "error removing image";
                    case TRASH_REMOVE -> "error deleting image from trash";
                    case FLATTEN -> "error flattening " + task.spec().image();
                };
                boolean waits = (why.is(Errno.EPERM) || why.is(Errno.ENOTEMPTY)) && removal.isPostponed(image);
                throw new CommandException(
                        waits ? Errno.EINPROGRESS : why.errno(),
                        asPython(why.errno(), what).text() + ": " + why.detail());
            }
        });
    }

    @Override
    public CompletableFuture<List<String>> namespaces(String pool) {
        return call(client -> namespaces(open(client, pool, "")));
    }

    @Override
    public CompletableFuture<Void> purgeTrash(String pool, String namespace) {
        return run(client -> {
            RbdPoolNamespace here = open(client, pool, namespace).withFullTry();
            Map<String, TrashEntry> left = new ImageDirectory(here).trash();
            left.values().removeIf(entry -> !entry.isOfUser());
            List<RadosException> failures = new ArrayList<>();
            do { // A parent can be removed only after its clones.
                failures.clear();
            } while (left.keySet().removeIf(id -> purge(new ImageHeader(here, id), failures)));
            if (!failures.isEmpty()) {
                throw failures.getFirst();
            }
        });
    }

    /** Removes an image from the trash, and returns whether it is gone. */
    private boolean purge(ImageHeader image, List<RadosException> failures) {
        ImageRemoval removal = new ImageRemoval(clock, () -> closed);
        try {
            if (removal.isPostponed(image)) {
                return false;
            }
            removal.removeTrashed(image, _ -> {});
            return true;
        } catch (RadosException e) {
            if (e.is(Errno.ETIMEDOUT) || e.is(Errno.ESHUTDOWN)) {
                throw e;
            }
            failures.add(RadosException.of(e.errno(), "image id " + image.id() + ": " + e.detail()));
            return false;
        }
    }

    /** Flattens an image. Returns false if it does not exist. */
    private boolean flatten(ImageHeader image, BooleanSupplier canceled, DoubleConsumer progress) {
        if (!image.exists()) {
            return false;
        }
        try (OpenImage open = OpenImage.forWriting(image)) {
            new ImageOperations(open).flatten(done -> {
                if (closed || canceled.getAsBoolean()) {
                    throw new CancellationException();
                }
                progress.accept(done);
            });
        }
        return true;
    }

    @Override
    public CompletableFuture<MirroredImageListing> mirrored(String pool) {
        return call(client -> {
            List<MirroredImage> all = new ArrayList<>();
            List<String> namespaces = namespaces(open(client, pool, ""));
            int share = NAMES_MAX / Math.min(SHARES_MAX, namespaces.size());
            Map<String, String> incomplete = readEach(namespaces, namespace -> {
                RbdPoolNamespace here = open(client, pool, namespace);
                NamespaceMirrorSettings mirroring = new NamespaceMirrorSettings(here);
                int most = Math.min(share, NAMES_MAX - all.size());
                List<String> ids = mirroring.images(most + 1);
                for (String id : ids.subList(0, Math.min(most, ids.size()))) {
                    if (id.length() > MAX_LABELS_LENGTH || mirroring.globalId(id) == null) {
                        continue;
                    }
                    String name = new ImageHeader(here, id).name();
                    Boolean isNonPrimary =
                            RadosCalls.orNull(() -> new ImageHeader(here, id).has(FeatureBits.NON_PRIMARY));
                    if (isNonPrimary != null && !name.isEmpty() && id.length() + name.length() <= MAX_LABELS_LENGTH) {
                        all.add(new MirroredImage(new ImageSpec(pool, namespace, name), id, !isNonPrimary));
                    }
                }
                if (ids.size() > most) {
                    throw RadosException.of(Errno.E2BIG, "too many mirrored images");
                }
            });
            return new MirroredImageListing(all, incomplete);
        });
    }

    @Override
    public CompletableFuture<String> schedulable(ImageSpec spec) {
        return call(client -> {
            RbdPoolNamespace pool = open(client, spec.pool(), spec.namespace());
            String namespace = "namespace " + spec.namespace();
            if (!spec.namespace().isEmpty()) {
                require(
                        namespaces(open(client, spec.pool(), "")).contains(spec.namespace()),
                        namespace + " does not exist");
                require(new NamespaceMirrorSettings(pool).isByImage(), namespace + " is not in mirror image mode");
            }
            if (spec.image().isEmpty()) {
                return "";
            }
            String id = pool.lookUp(RbdPoolNamespace.DIRECTORY, "dir_get_id", spec.image());
            require(!id.isEmpty() && id.length() <= MAX_LABELS_LENGTH, "image " + spec.image() + " does not exist");
            require(
                    new NamespaceMirrorSettings(pool).globalId(id) != null,
                    "image " + spec.image() + " is not in snapshot mirror mode");
            return id;
        });
    }

    private static void require(boolean condition, String complaint) {
        if (!condition) {
            throw new CommandException(Errno.EINVAL, complaint);
        }
    }

    @Override
    public CompletableFuture<Void> snapshot(MirroredImage mirrored) {
        return run(client -> {
            RbdPoolNamespace top = open(client, mirrored.spec().pool(), "");
            RbdPoolNamespace pool =
                    open(client, mirrored.spec().pool(), mirrored.spec().namespace());
            ImageHeader image = new ImageHeader(pool, mirrored.id());
            String globalId = new NamespaceMirrorSettings(pool).globalId(image.id());
            if (globalId != null && image.exists()) {
                String option = "conf_" + RBD_MIRRORING_MAX_MIRRORING_SNAPSHOTS.name();
                long kept = Stream.of(
                                pool.lookUp(image.header(), "metadata_get", option),
                                top.lookUp("rbd_info", "metadata_get", option))
                        .filter(value -> value.matches("[0-9]{1,9}"))
                        .mapToLong(Long::parseLong)
                        .findFirst()
                        .orElse(config.get(RBD_MIRRORING_MAX_MIRRORING_SNAPSHOTS));
                new MirrorSnapshotCreator(
                                image,
                                globalId,
                                new NamespaceMirrorSettings(top).receivers(),
                                Bytes.of(config.get(KEY)))
                        .take(Math.clamp(kept, 3, 1000));
            }
        });
    }

    @Override
    public <T> CompletableFuture<T> inNamespace(ImageSpec spec, Function<RbdPoolNamespace, T> work) {
        return call(client -> work.apply(open(client, spec.pool(), spec.namespace())));
    }

    private RbdPoolNamespace open(Rados client, ImageTask task) {
        RbdPoolNamespace pool = open(client, task.spec().pool(), task.spec().namespace());
        return task.action() == ImageTask.Action.FLATTEN ? pool : pool.withFullTry(); // Removals free space.
    }

    private RbdPoolNamespace open(Rados client, String pool, String namespace) {
        IoCtx io = client.ioCtx(pool).withNamespace(namespace).withTimeout(TIMEOUT);
        return new RbdPoolNamespace(io, queries.computeIfAbsent(io.poolId(), _ -> new QueryLimit()), tenants);
    }

    private CompletableFuture<Void> run(Consumer<Rados> work) {
        return CompletableFuture.allOf(call(client -> {
            work.accept(client);
            return true;
        }));
    }

    private <T> CompletableFuture<T> call(Function<Rados, T> work) {
        return CompletableFuture.supplyAsync(
                () -> {
                    CompletableFuture<Rados> used = connection();
                    try {
                        Rados client = runtime.await(used);
                        client.waitForLatestOsdMap(); // A pool's name may stand for another pool by now.
                        return work.apply(client);
                    } catch (RadosException e) {
                        if (e.is(Errno.ESHUTDOWN)) {
                            disconnect(used); // The client is on the blocklist. The next one has another address.
                        }
                        throw new CommandException(e.errno(), "[errno " + e.errno() + "] " + e.getMessage());
                    }
                },
                runtime);
    }

    private synchronized CompletableFuture<Rados> connection() {
        if (closed) {
            return CompletableFuture.failedFuture(RadosException.of(Errno.EAGAIN, "this manager is not active"));
        }
        if (connection == null || connection.isCompletedExceptionally()) {
            connection = CompletableFuture.supplyAsync(() -> runtime.connect(config), runtime);
        }
        return connection;
    }

    @SuppressWarnings("FutureReturnValueIgnored") // The calls have got the error of a failed connection.
    private synchronized void disconnect(@Nullable CompletableFuture<Rados> which) {
        if (which != null && which == connection) {
            which.thenAcceptAsync(Rados::close, runtime);
            connection = null;
        }
    }

    @Override
    public synchronized void close() {
        closed = true;
        disconnect(connection);
    }
}
