package io.spirula.host;

import io.spirula.common.config.ConfigException;
import io.spirula.common.types.Uuid;
import io.spirula.host.disk.Devices;
import io.spirula.host.disk.OsdDirectory;
import io.spirula.host.setup.NewOsd;
import io.spirula.mgr.plan.ClusterState;
import io.spirula.mgr.plan.DiskOrder;
import io.spirula.mgr.plan.KnownDisk;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import org.jspecify.annotations.Nullable;

/** Creates the {@link AttachedOsd}s of one order. */
record OsdCreation(RunningHost host, DeviceAccess devices, ClusterAdmin admin, DiskOrder order) {
    private static final int LABEL_BYTES = 4096;

    private DeviceAccess.Role role() {
        return order.isRaw() ? DeviceAccess.Role.BLOCK : DeviceAccess.Role.OSD;
    }

    /** Throws a {@link ConfigException} unless a disk, and that for the database, can be used. Changes nothing. */
    void check(String path) throws IOException {
        devices.check(path, role(), order.isEncrypted(), admin);
        if (!order.database().isEmpty()) {
            devices.check(order.database(), DeviceAccess.Role.DB, order.isEncrypted(), admin);
            if (new File(path).getCanonicalPath().equals(new File(order.database()).getCanonicalPath())) {
                throw new ConfigException(order.database() + " and " + path + " are the same");
            }
        }
    }

    /** Creates an OSD on a disk, unless that has one, and gives it to this server. */
    KnownDisk create(String path, List<String> lines) throws IOException, InterruptedException {
        Path databases = order.database().isEmpty()
                ? null
                : devices.open(order.database(), DeviceAccess.Role.DB, order.isEncrypted(), admin)
                        .path();
        DeviceAccess.Place data = devices.open(path, role(), order.isEncrypted(), admin);
        Path own = databases == null ? null : databases.resolve(data.uuid().toString());
        Path store = order.isRaw() && own != null ? own.resolve("osd") : data.path();
        if (order.isRaw() && !Files.isDirectory(store) && hasLabel(data.path())) {
            throw new ConfigException(path + " has the data of an OSD whose database is not in " + order.database()
                    + ". If nobody needs it: wipefs --all " + path);
        }
        ClusterState state = admin.state();
        OptionalInt existing = state.osdOf(data.uuid());
        if (new OsdDirectory(store).isComplete()) {
            requireOwn(path, existing, state, store, own);
        } else if (existing.isEmpty()) {
            host.requireRoomForDisk();
        }
        NewOsd osd = NewOsd.register(admin, data.uuid().toString(), takePlace(state, data.uuid(), existing, lines));
        OsdDirectory directory = OsdDirectory.of(host.osdRoot(), osd.id());
        Files.createDirectories(store);
        directory.linkTo(store);
        var disk = new KnownDisk(
                osd.id(),
                data.uuid(),
                host.link.membership().host(),
                Devices.under(store),
                directory.path().toString());
        if (!directory.isComplete()) {
            directory.prepare(
                    osd.keyring(), order.isRaw() ? data.path() : null, own == null ? null : own.resolve("db"));
            host.daemons.createOsd(disk);
            directory.markComplete();
        }
        admin.run(disk.register());
        return disk;
    }

    private static boolean hasLabel(Path device) throws IOException {
        try (InputStream in = Files.newInputStream(device)) {
            return !Arrays.equals(in.readNBytes(LABEL_BYTES), new byte[LABEL_BYTES]);
        }
    }

    private void requireOwn(String path, OptionalInt existing, ClusterState state, Path store, @Nullable Path own)
            throws IOException {
        if (existing.isEmpty()) {
            throw DeviceAccess.foreign(path);
        }
        int osd = existing.getAsInt();
        if (state.disk(osd)
                .filter(disk -> !disk.host().equals(host.link.membership().host()))
                .isPresent()) {
            throw new ConfigException(path + " has osd." + osd + " of another host: use 'spirula activate'");
        }
        Optional<Path> database = new OsdDirectory(store).database();
        if (own != null
                && (database.isEmpty()
                        || !Files.exists(own.resolve("db"))
                        || !Files.isSameFile(database.get(), own.resolve("db")))) {
            throw new ConfigException("the database of osd." + osd + " is not in " + order.database()
                    + ". To move it, use 'spirula replace-osd'");
        }
        boolean isSuccessor =
                state.removal(order.replaces()).isPresent() || !state.map().exists(order.replaces());
        if (order.replaces() >= 0 && order.replaces() != osd && !isSuccessor) {
            throw new ConfigException(
                    path + " has the data of osd." + osd + ": give an empty disk or directory, or only"
                            + " remove the old one with 'spirula remove-osd " + order.replaces() + "'");
        }
    }

    /** Returns the id that the new OSD asks for. The old disk is given up only now, when the new one is ready. */
    private int takePlace(ClusterState state, Uuid uuid, OptionalInt existing, List<String> lines)
            throws IOException, InterruptedException {
        if (order.replaces() < 0 || existing.isPresent()) {
            return existing.orElse(NewOsd.ANY_ID);
        }
        int id = admin.replace(order.replaces(), uuid, false);
        Optional<KnownDisk> old = state.disk(id).filter(KnownDisk::isAttached);
        if (old.isPresent()) {
            devices.release(
                    new OsdDirectory(Path.of(old.get().path())), old.get().uuid(), false);
            devices.databasesOf(old.get().uuid(), admin)
                    .forEach(database ->
                            lines.add("delete the old disk's database " + database + " when all PGs are active+clean"));
        }
        return id;
    }
}
