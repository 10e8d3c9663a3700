package io.spirula.it.image;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.encoding.Bytes;
import io.spirula.rbd.Feature;
import io.spirula.rbd.Image;
import io.spirula.rbd.ImageInfo;
import io.spirula.rbd.ImageOptions;
import io.spirula.rbd.Rbd;
import io.spirula.rbd.SnapshotInfo;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A random sequence of operations on a family of images, which both libraries keep open. Compares what each of them
 * reads with arrays in memory.
 */
final class ImageSequence {
    private static final int STEPS = 30;
    private static final int BYTES_MAX = 60_000;

    private final class Disk {
        final String name;
        final Image image;
        final LinkedHashMap<String, byte[]> snapshots = new LinkedHashMap<>();
        byte[] data;

        /** librbd 16.2.15 marks the objects that it rolls back as unchanged, which its own check then rejects. */
        boolean isRolledBackByLibrbd;

        Disk(String name, byte[] data) {
            this.name = name;
            this.data = data;
            image = rbd.open(name);
        }
    }

    private final Rbd rbd;
    private final Librbd librbd;
    private final long seed;
    private final boolean isMixed;
    private final SplittableRandom random;
    private final List<Disk> disks = new ArrayList<>();
    private final List<String> history = new ArrayList<>();

    /** Prepares a sequence in which librbd only reads, unless it {@code isMixed}. */
    ImageSequence(Rbd rbd, Librbd librbd, long seed, boolean isMixed) {
        this.rbd = rbd;
        this.librbd = librbd;
        this.seed = seed;
        this.isMixed = isMixed;
        random = new SplittableRandom(seed);
    }

    /**
     * Runs the sequence, and removes its images.
     *
     * @param mapCheck gets each {@code IMAGE} and {@code IMAGE@SNAPSHOT} that has an object map at the end
     */
    void run(Consumer<String> mapCheck) {
        try {
            create(null, "");
            for (int step = 0; step < STEPS; step++) {
                Disk disk = random.nextBoolean() ? disks.getLast() : any(disks);
                change(disk);
                compare(disk.data, disk.image, librbd.run("checksum", disk.name));
            }
            disks.forEach(this::compareSnapshots);
            for (Disk disk : disks) {
                librbd.run("close", disk.name);
                if (!disk.isRolledBackByLibrbd && disk.image.info().features().contains(Feature.OBJECT_MAP)) {
                    mapCheck.accept(disk.name);
                    disk.snapshots.keySet().forEach(snapshot -> mapCheck.accept(disk.name + "@" + snapshot));
                }
            }
            disks.reversed().forEach(this::remove);
        } catch (RuntimeException | AssertionError e) {
            throw new AssertionError("-Dspirula.seed=" + seed + " fails after\n" + String.join("\n", history), e);
        }
    }

    private <T> T any(Collection<T> all) {
        return List.copyOf(all).get(random.nextInt(all.size()));
    }

    /** Returns a number from 0 to a limit, often at the boundary of an object. */
    private int upTo(int limit) {
        int number = random.nextInt(limit + 1);
        return random.nextBoolean() ? number : number & -4096;
    }

    private void either(Runnable ours, Object... theirs) {
        boolean isTheirs = isMixed && random.nextBoolean();
        history.add("%s %.70s".formatted(isTheirs ? "librbd " : "Spirula", Arrays.toString(theirs)));
        if (isTheirs) {
            librbd.run(theirs);
        } else {
            ours.run();
        }
    }

    private void create(@Nullable Disk parent, String snapshot) {
        String name = (isMixed ? "mixed" : "own") + seed + "-" + disks.size();
        int bits = any(List.of(1, 5, 29, 61, 61, 61));
        Feature[] features = Stream.of(Feature.values())
                .limit(Integer.SIZE - Integer.numberOfLeadingZeros(bits))
                .filter(f -> f != Feature.STRIPING)
                .toArray(Feature[]::new);
        int order = random.nextInt(12, 15);
        int count = any(List.of(1, 1, 1, 3));
        int unit = count == 1 ? 1 << order : 2048;
        ImageOptions options = ImageOptions.DEFAULT
                .withFeatures(features)
                .withObjectSize(1 << order)
                .withStriping(unit, count);
        byte[] data = parent == null
                ? new byte[4096 + upTo(BYTES_MAX)]
                : Objects.requireNonNull(parent.snapshots.get(snapshot)).clone();
        if (parent == null) {
            either(() -> rbd.create(name, data.length, options), "create", name, data.length, bits, order, unit, count);
        } else {
            try (Image source = rbd.openSnapshot(parent.name, snapshot)) {
                either(
                        () -> rbd.clone(source, name, options),
                        "clone",
                        parent.name,
                        snapshot,
                        name,
                        bits,
                        order,
                        unit,
                        count);
            }
        }
        disks.add(new Disk(name, data));
    }

    private void change(Disk disk) {
        int offset = upTo(disk.data.length - 1);
        int length = Math.max(1, upTo(disk.data.length - offset));
        Image image = disk.image;
        switch (random.nextInt(disk.snapshots.isEmpty() ? 13 : 18)) {
            case 0, 1, 2, 3, 4 -> {
                byte[] data = new byte[length];
                random.nextBytes(data);
                either(
                        () -> image.write(offset, Bytes.wrap(data)),
                        "write",
                        disk.name,
                        offset,
                        "x" + Bytes.wrap(data).hex());
                history.add("        of " + length + " bytes");
                System.arraycopy(data, 0, disk.data, offset, length);
            }
            case 5, 6 -> {
                either(() -> image.discard(offset, length), "call", disk.name, "discard", offset, length);
                Arrays.fill(disk.data, offset, offset + length, (byte) 0);
            }
            case 7, 8 -> {
                int size = 4096 + upTo(BYTES_MAX);
                either(() -> image.resize(size, true, _ -> {}), "call", disk.name, "resize", size);
                disk.data = Arrays.copyOf(disk.data, size);
            }
            case 9, 10, 11 -> {
                String snapshot = "s" + history.size();
                either(() -> image.createSnapshot(snapshot), "call", disk.name, "create_snap", snapshot);
                disk.snapshots.put(snapshot, disk.data.clone());
            }
            case 12 -> flattenOrTrash(disk);
            case 13, 14 -> create(disk, any(disk.snapshots.keySet()));
            case 15, 16 -> removeSnapshot(disk, any(disk.snapshots.keySet()));
            default -> {
                String snapshot = any(disk.snapshots.keySet());
                either(() -> image.rollback(snapshot, _ -> {}), "rollback", disk.name, snapshot);
                disk.isRolledBackByLibrbd |= history.getLast().startsWith("librbd");
                disk.data = Objects.requireNonNull(disk.snapshots.get(snapshot)).clone();
            }
        }
    }

    private void flattenOrTrash(Disk disk) {
        ImageInfo info = disk.image.info();
        if (info.parent().isPresent()) {
            either(() -> disk.image.flatten(_ -> {}), "call", disk.name, "flatten");
            assertThat(disk.image.info().parent()).isEmpty();
        } else {
            either(() -> rbd.moveToTrash(disk.name, Duration.ZERO), "pool", "trash_move", disk.name);
            String other = disk.name + "-restored";
            either(() -> rbd.restore(info.id(), other), "pool", "trash_restore", "'" + info.id(), other);
            either(() -> rbd.rename(other, disk.name), "pool", "rename", other, disk.name);
        }
    }

    private void removeSnapshot(Disk disk, String snapshot) {
        either(() -> disk.image.removeSnapshot(snapshot), "call", disk.name, "remove_snap", snapshot);
        disk.snapshots.remove(snapshot);
    }

    private void remove(Disk disk) {
        List.copyOf(disk.snapshots.keySet()).forEach(snapshot -> removeSnapshot(disk, snapshot));
        librbd.run("close", disk.name);
        disk.image.close();
        either(() -> rbd.remove(disk.name), "pool", "remove", disk.name);
    }

    private static void compare(byte[] expected, Image image, String ofLibrbd) {
        boolean isRightForLibrbd = ofLibrbd.equals(Librbd.checksum(expected));
        assertThat(Arrays.mismatch(expected, image.read(0, 2 * BYTES_MAX).toArray()))
                .as("the first wrong byte; librbd reads the right data: %s", isRightForLibrbd)
                .isEqualTo(-1);
        assertThat(isRightForLibrbd).as("librbd reads the right data").isTrue();
    }

    private void compareSnapshots(Disk disk) {
        assertThat(disk.image.snapshots())
                .extracting(SnapshotInfo::name)
                .containsExactlyElementsOf(disk.snapshots.keySet());
        Map<String, byte[]> earlier = new LinkedHashMap<>();
        disk.snapshots.forEach((snapshot, data) -> {
            history.add("check " + disk.name + "@" + snapshot);
            try (Image old = rbd.openSnapshot(disk.name, snapshot)) {
                compare(data, old, librbd.run("checksum", disk.name, snapshot));
                compareDiffs(earlier, old, data);
            }
            earlier.put(snapshot, data);
        });
        history.add("check " + disk.name);
        compare(disk.data, disk.image, librbd.run("checksum", disk.name));
        compareDiffs(earlier, disk.image, disk.data);
    }

    private static void compareDiffs(Map<String, byte[]> earlier, Image image, byte[] expected) {
        assertThat(image.info().isObjectMapInvalid())
                .as("the object map is invalid")
                .isFalse();
        compareDiff(null, new byte[0], image, expected);
        earlier.forEach((snapshot, data) -> compareDiff(snapshot, data, image, expected));
    }

    private static void compareDiff(@Nullable String snapshot, byte[] old, Image image, byte[] expected) {
        byte[] copy = Arrays.copyOf(old, expected.length);
        byte[] zeros = new byte[expected.length];
        image.diff(
                snapshot,
                e -> System.arraycopy(
                        e.hasData() ? expected : zeros, (int) e.offset(), copy, (int) e.offset(), e.length()));
        assertThat(Arrays.mismatch(expected, copy))
                .as("the first byte that the diff since %s misses", snapshot)
                .isEqualTo(-1);
    }
}
