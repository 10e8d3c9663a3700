package io.spirula.osd.store.rocks;

import io.spirula.common.encoding.Bytes;
import io.spirula.osd.store.StoreException;
import io.spirula.osd.store.disk.LinuxFile;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/**
 * The label at the start of a raw data device, which holds its store's id. It keeps a store from opening another
 * store's device, because device names can change at each boot.
 */
final class DeviceLabel {
    /** The number of bytes at the start of the device that are reserved for the label. */
    static final int BYTES = 1 << 20;

    /** The size in bytes of the smallest device. */
    private static final long LEAST = 16 << 20;

    /**
     * BlueStore's device signature. The label begins with it, so that blkid recognizes an OSD's device and mkfs does
     * not treat the device as empty. wipefs erases the signature up to the line break.
     */
    private static final Bytes SIGNATURE = Bytes.of("bluestore block device");

    /** The label's third line, which marks the device as Spirula's. BlueStore's label has binary data there. */
    private static final String KIND = "spirula data device";

    private DeviceLabel() {}

    private static Bytes of(String id) {
        return Bytes.of(SIGNATURE.utf8() + "\n" + id + "\n" + KIND + "\n");
    }

    /** Returns whether the first bytes of a device are zeros, apart from what wipefs has left of a label. */
    private static boolean isBlank(Bytes start) {
        return start.utf8().matches("\0{" + SIGNATURE.size() + "}(\n[-0-9a-f]+\n" + KIND + "\n)?\0*");
    }

    private static Bytes read(Path device) throws IOException {
        if (Files.isDirectory(device) || !Files.exists(device)) {
            Path name = Files.isSymbolicLink(device) ? Files.readSymbolicLink(device) : device;
            String state = Files.exists(device) ? " is a directory" : " is missing";
            throw new StoreException(StoreException.Kind.NOT_A_STORE, "the data device " + name + state);
        }
        try (InputStream in = Files.newInputStream(device)) {
            return Bytes.wrap(in.readNBytes(BYTES));
        }
    }

    /**
     * Refuses a device whose start is not all zeros. File systems, partition tables, volume managers and encryption all
     * have their signatures there.
     */
    static void requireBlank(Path device, String id) throws IOException {
        Bytes start = read(device);
        try (FileChannel file = FileChannel.open(device)) {
            if (file.size() < LEAST) {
                throw StoreException.io(device + " has " + file.size() + " bytes, but a data device needs " + LEAST);
            }
        }
        if (!isBlank(start) && !start.startsWith(of(id))) {
            boolean isOsd = start.startsWith(SIGNATURE);
            throw StoreException.io(device + " holds " + (isOsd ? "another OSD" : "a file system or other data")
                    + ": if that is not needed any more, overwrite the first MiB of the device with zeros");
        }
        claim(device).close(); // The members of some RAIDs have their marks at the end.
    }

    /**
     * Claims a block device exclusively until the result is closed.
     *
     * @throws StoreException if the device is in use
     */
    static Closeable claim(Path device) {
        Closeable claim = LinuxFile.claim(device);
        if (claim == null) {
            throw new StoreException(StoreException.Kind.LOCKED, "the data device " + device + " is in use");
        }
        return claim;
    }

    static void write(Path device, String id) throws IOException {
        try (FileChannel file = FileChannel.open(device, StandardOpenOption.WRITE)) {
            file.write(of(id).asReadOnlyBuffer(), 0);
            file.force(true);
        }
    }

    /**
     * Checks that a data device belongs to the store with this id.
     *
     * @throws StoreException if the device does not have that store's label
     */
    static void require(Path link, String id) throws IOException {
        if (!read(link).startsWith(of(id))) {
            throw new StoreException(
                    StoreException.Kind.NOT_A_STORE,
                    Files.readSymbolicLink(link) + " is not the data device of the store in " + link.getParent()
                            + ": has its name changed?");
        }
    }
}
