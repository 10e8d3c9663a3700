package io.spirula.tools.rbd;

import io.spirula.common.command.Json;
import io.spirula.common.format.NumberFormats;
import io.spirula.common.format.TextTable;
import io.spirula.librados.RadosException;
import io.spirula.rbd.Feature;
import io.spirula.rbd.Image;
import io.spirula.rbd.ImageInfo;
import io.spirula.rbd.Rbd;
import io.spirula.rbd.SnapshotInfo;
import io.spirula.rbd.internal.ImageSpec;
import io.spirula.tools.CommandFailed;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Prints the answers of {@code ls}, {@code info}, {@code du} and {@code diff}, with the columns and keys of Ceph's. */
record ImageReports(Rbd images, OutputFormat format, PrintStream out, PrintStream err) {
    /** An image, or one of its snapshots. */
    private record Version(String name, @Nullable SnapshotInfo snapshot, Image image) {
        String label() {
            return snapshot == null ? name : name + "@" + snapshot.name();
        }

        Json json(String nameKey, ImageInfo info) {
            Json json = Json.object().put(nameKey, name).put("id", info.id());
            return snapshot == null
                    ? json
                    : json.put("snapshot", snapshot.name()).put("snapshot_id", snapshot.id());
        }
    }

    void list(boolean isLong) {
        List<String> names = images.list();
        if (!isLong) {
            format.print(out, names.stream().map(name -> name + "\n").collect(Collectors.joining()), names);
            return;
        }
        TextTable table = new TextTable("NAME", "SIZE", "PARENT", "FMT", "PROT").rightUnderLeft(1, 3);
        List<Json> rows = new ArrayList<>();
        int errno = forEachVersion(names, version -> {
            ImageInfo info = version.image.info();
            boolean isProtected = version.snapshot != null && version.snapshot.isProtected();
            table.row(
                    version.label(),
                    NumberFormats.bytes(info.sizeBytes()),
                    info.parent().map(ImageReports::spec).orElse(""),
                    2,
                    isProtected ? "yes" : "");
            Json row = version.json("image", info).put("size", info.sizeBytes());
            info.parent().ifPresent(parent -> row.put("parent", json(parent)));
            row.put("format", 2);
            rows.add(version.snapshot == null ? row : row.put("protected", Boolean.toString(isProtected)));
        });
        format.print(out, table, rows);
        exitIfFailed(errno);
    }

    void diskUsage(ImageSpec spec) {
        if (!spec.image().isEmpty()) {
            RbdCommand.openForReading(spec, images).close(); // Fails if it does not exist.
        }
        TextTable table = new TextTable("NAME", "PROVISIONED", "USED").rightUnderLeft(1, 2);
        List<Json> rows = new ArrayList<>();
        AtomicLong provisioned = new AtomicLong();
        AtomicLong used = new AtomicLong();
        boolean isOfSnapshot = !spec.snapshot().isEmpty();
        int errno = forEachVersion(spec.image().isEmpty() ? images.list() : List.of(spec.image()), version -> {
            if (!isOfSnapshot || version.label().endsWith("@" + spec.snapshot())) {
                ImageInfo info = version.image.info();
                long bytes = version.image.usedBytes();
                provisioned.addAndGet(version.snapshot == null || isOfSnapshot ? info.sizeBytes() : 0);
                used.addAndGet(bytes);
                table.row(version.label(), NumberFormats.bytes(info.sizeBytes()), NumberFormats.bytes(bytes));
                rows.add(version.json("name", info)
                        .put("provisioned_size", info.sizeBytes())
                        .put("used_size", bytes));
            }
        });
        if (rows.size() > 1) {
            table.row("<TOTAL>", NumberFormats.bytes(provisioned.get()), NumberFormats.bytes(used.get()));
        }
        Json json = Json.object().put("images", rows);
        if (spec.image().isEmpty()) {
            json.put("total_provisioned_size", provisioned.get()).put("total_used_size", used.get());
        }
        format.print(out, table, json);
        exitIfFailed(errno);
    }

    /** Visits each image after its snapshots. Reports those that cannot be read, and returns the last errno or 0. */
    private int forEachVersion(List<String> names, Consumer<Version> visitor) {
        int errno = 0;
        for (String name : names) {
            try (Image image = images.openReadOnly(name)) {
                for (SnapshotInfo snapshot : image.snapshots()) {
                    try (Image old = images.openSnapshot(name, snapshot.name())) {
                        visitor.accept(new Version(name, snapshot, old));
                    }
                }
                visitor.accept(new Version(name, null, image));
            } catch (RadosException e) {
                err.println("rbd: " + name + ": " + e.getMessage());
                errno = e.errno();
            }
        }
        return errno;
    }

    static void exitIfFailed(int errno) {
        if (errno != 0) {
            throw new CommandFailed(errno);
        }
    }

    void info(ImageSpec spec) {
        try (Image image = RbdCommand.openForReading(spec, images)) {
            ImageInfo info = image.info();
            int order = Integer.numberOfTrailingZeros(info.objectSize());
            Json json = Json.object()
                    .put("name", spec.image())
                    .put("size", info.sizeBytes())
                    .put("objects", info.objects())
                    .put("order", order)
                    .put("object_size", info.objectSize());
            StringJoiner text = new StringJoiner("\n\t", "", "\n")
                    .add("rbd image '" + spec.image() + "':")
                    .add("size " + NumberFormats.bytes(info.sizeBytes()) + " in " + info.objects() + " objects")
                    .add("order " + order + " (" + NumberFormats.bytes(info.objectSize()) + " objects)");
            BiConsumer<String, Object> both = (key, value) -> {
                json.put(key, value);
                text.add(key + ": "
                        + (value instanceof List<?> all
                                ? all.stream().map(String::valueOf).collect(Collectors.joining(", "))
                                : value));
            };
            both.accept("snapshot_count", image.snapshots().size());
            both.accept("id", info.id());
            if (info.features().contains(Feature.DATA_POOL)) {
                both.accept("data_pool", info.dataPool());
            }
            both.accept("block_name_prefix", info.objectPrefix());
            both.accept("format", 2);
            both.accept(
                    "features", info.features().stream().map(Feature::toString).toList());
            both.accept("flags", info.isObjectMapInvalid() ? List.of("object map invalid") : List.of());
            both.accept("create_timestamp", OutputFormat.time(info.created()));
            info.parent().ifPresent(parent -> {
                json.put("parent", json(parent).put("overlap", parent.overlapBytes()));
                text.add("parent: " + spec(parent)).add("overlap: " + NumberFormats.bytes(parent.overlapBytes()));
            });
            if (info.features().contains(Feature.STRIPING)) {
                json.put("stripe_unit", info.stripeUnit()).put("stripe_count", info.stripeCount());
                text.add("stripe unit: " + NumberFormats.bytes(info.stripeUnit()))
                        .add("stripe count: " + info.stripeCount());
            }
            format.print(out, text, json);
        }
    }

    private static String spec(ImageInfo.Parent parent) {
        return parent.pool() + "/" + (parent.namespace().isEmpty() ? "" : parent.namespace() + "/") + parent.image()
                + "@" + parent.snapshot();
    }

    private static Json json(ImageInfo.Parent parent) {
        return Json.object()
                .put("pool", parent.pool())
                .put("pool_namespace", parent.namespace())
                .put("image", parent.image())
                .put("snapshot", parent.snapshot());
    }

    /** Prints each range at once, because a large image has millions. */
    void diff(ImageSpec spec, @Nullable String fromSnapshot) {
        String line = "%-16s  %-8s  %s\n";
        try (Image image = RbdCommand.openForReading(spec, images)) {
            out.print(format.isJson() ? "[" : line.formatted("Offset", "Length", "Type"));
            AtomicBoolean isFirst = new AtomicBoolean(true);
            image.diff(fromSnapshot, extent -> {
                out.print(format.isJson() && !isFirst.getAndSet(false) ? "," : "");
                format.print(
                        out,
                        line.formatted(extent.offset(), extent.length(), extent.hasData() ? "data" : "zero"),
                        Json.object()
                                .put("offset", extent.offset())
                                .put("length", extent.length())
                                .put("exists", Boolean.toString(extent.hasData())));
            });
            out.print(format.isJson() ? "]\n" : "");
        }
    }
}
