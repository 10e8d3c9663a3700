package io.spirula.mon.fs;

import static io.spirula.common.command.CommandPreconditions.invalidIf;
import static io.spirula.common.command.CommandPreconditions.orMissing;
import static io.spirula.common.command.CommandPreconditions.refuseIf;
import static io.spirula.common.command.CommandPreconditions.requireSure;

import io.spirula.common.auth.EntityAuth;
import io.spirula.common.clusterstats.PgMapDigest;
import io.spirula.common.command.CommandCatalog;
import io.spirula.common.command.CommandException;
import io.spirula.common.command.CommandHandlerResult;
import io.spirula.common.command.CommandInvocation;
import io.spirula.common.encoding.SortedCollections;
import io.spirula.common.maps.OsdMap;
import io.spirula.common.maps.fs.FsMap;
import io.spirula.common.maps.fs.MdsCompat;
import io.spirula.common.maps.fs.MdsMap;
import io.spirula.common.maps.pool.PgPool;
import io.spirula.common.maps.pool.PoolFlag;
import io.spirula.common.types.EntityName;
import io.spirula.common.types.Errno;
import io.spirula.mon.auth.AuthService;
import io.spirula.mon.config.ConfigKeyService;
import io.spirula.mon.config.ConfigService;
import io.spirula.mon.health.HealthService;
import io.spirula.mon.mdsmap.FsMapRestorer;
import io.spirula.mon.mdsmap.MdsmapService;
import io.spirula.mon.mgrmap.ManagerReportCache;
import io.spirula.mon.osdmap.OsdmapService;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;

/**
 * The commands that create and remove file systems, and change their pools. Replies follow Ceph's mon/FSCommands.cc.
 */
public record FsCommands(
        OsdmapService osdmap,
        MdsmapService mdsmap,
        AuthService auth,
        ConfigService options,
        ConfigKeyService configKeys,
        HealthService health,
        ManagerReportCache reports,
        FsLookup lookup) {
    private static final String APPLICATION = "cephfs";
    private static final String SURE = "Add --yes-i-really-mean-it if you are sure you wish to continue.";

    private enum PoolRole {
        METADATA,
        FIRST_DATA,
        MORE_DATA
    }

    public void register(CommandCatalog commands) {
        commands.on("fs new", this::create);
        commands.on("fs fail", this::fail);
        commands.on("fs rm", this::remove);
        commands.on("fs reset", this::reset);
        commands.on("fs rename", this::rename);
        commands.on("fs add_data_pool", this::addDataPool);
        commands.on("fs rm_data_pool", this::removeDataPool);
        commands.on("fs set-default", this::setDefault);
    }

    private long poolNamed(String name) {
        long id = osdmap.pendingMap().poolId(name);
        refuseIf(id < 0, Errno.ENOENT, "pool '" + name + "' does not exist");
        return id;
    }

    private long poolNamedOrNumbered(String text) {
        return FsLookup.isNumber(text) && osdmap.pendingMap().poolId(text) < 0 ? Long.parseLong(text) : poolNamed(text);
    }

    private CommandHandlerResult create(CommandInvocation call) {
        String name = call.string("fs_name");
        lookup.checkChange(call, name);
        long metadata = poolNamed(call.string("metadata"));
        long data = poolNamed(call.string("data"));
        invalidIf(name.isEmpty(), "Filesystem name may not be empty");
        FsMap before = mdsmap.pending();
        MdsMap existing = before.fileSystems().get(before.idOf(name));
        if (existing != null) {
            return existing.metadataPool() == metadata && existing.dataPools().getFirst() == data
                    ? CommandHandlerResult.committed("filesystem '" + name + "' already exists")
                    : CommandHandlerResult.refused(Errno.EINVAL, "filesystem already exists with name '" + name + "'");
        }
        checkNew(call, metadata, data);
        int id = (int) call.integer("fscid", before.nextId());
        boolean recover = call.flag("recover");
        tag(data, "data", name);
        tag(metadata, "metadata", name);
        MdsMap created = fresh(name, metadata, List.of(data)).with(fs -> {
            if (recover) {
                fs.in.add(0);
                fs.failed.add(0);
                fs.flag(MdsMap.NOT_JOINABLE, true);
            }
        });
        mdsmap.change(map -> map.with(b -> {
            b.fileSystems.put(id, created);
            b.nextId = Math.max(b.nextId, id + 1);
            b.defaultId = b.fileSystems.size() == 1 ? id : b.defaultId;
        }));
        return CommandHandlerResult.committed("new fs with metadata pool " + metadata + " and data pool " + data);
    }

    private void checkNew(CommandInvocation call, long metadata, long data) {
        FsMap map = mdsmap.pending();
        boolean force = call.flag("force");
        invalidIf(metadata == data, "the metadata pool and the data pool must be different pools");
        if (!force && reports.digest().pool(metadata).objects() > 0) {
            throw new CommandException(
                    Errno.EINVAL,
                    "pool '" + call.string("metadata") + "' already contains some objects. Use an empty pool instead.");
        }
        invalidIf(
                !map.fileSystems().isEmpty() && !map.multipleEnabled(),
                "Creation of multiple filesystems is disabled.  To enable this experimental feature, use"
                        + " 'ceph fs flag set enable_multiple true'");
        if ((map.usesPool(data) || map.usesPool(metadata)) && !call.flag("allow_dangerous_metadata_overlay")) {
            throw new CommandException(
                    Errno.EEXIST,
                    "Filesystem '" + call.string("fs_name") + "' is already using one of the specified RADOS pools."
                            + " This should ONLY be done in emergencies and after careful reading of the documentation."
                            + " Pass --allow-dangerous-metadata-overlay to permit this.");
        }
        invalidIf(
                !call.flag("recover") && !call.flag("allow_dangerous_metadata_overlay") && mayHoldFileSystem(metadata),
                "pool '" + call.string("metadata")
                        + "' may hold the metadata of an earlier file system: bring that back"
                        + " with --force --recover, or overwrite it with --force --allow-dangerous-metadata-overlay");
        if (call.has("fscid")) {
            long id = call.integer("fscid", 0);
            invalidIf(!force, "Pass --force to create a file system with a specific ID");
            invalidIf(!FsLookup.isNumber(Long.toString(id)), "the ID of a file system has at most 9 digits");
            invalidIf(map.fileSystems().containsKey((int) id), "filesystem already exists with id '" + id + "'");
        }
        checkPool(data, PoolRole.FIRST_DATA, force);
        checkPool(metadata, PoolRole.METADATA, force);
    }

    /**
     * Returns whether a pool may still hold the metadata of a file system: it is tagged as a CephFS metadata pool and
     * is not known to be empty. Just after an election the pool's statistics are missing, so the pool then counts as
     * not empty.
     */
    private boolean mayHoldFileSystem(long id) {
        OsdMap map = osdmap.pendingMap();
        if (FsMapRestorer.tag(map, id, "metadata") == null) {
            return false;
        }
        PgMapDigest.PoolSummary pool = reports.digest().pool(id);
        return pool.objects() > 0 || !pool.isComplete() || reports.isLate();
    }

    private MdsMap fresh(String name, long metadata, List<Long> data) {
        return MdsMap.EMPTY.with(fs -> {
            fs.epoch = mdsmap.pending().epoch();
            fs.name = name;
            fs.enabled = true;
            fs.created = health.now();
            fs.compat = mdsmap.pending().defaultCompat().plus(MdsCompat.INLINE);
            fs.metadataPool = metadata;
            fs.dataPools.addAll(data);
        });
    }

    private void checkPool(long id, PoolRole use, boolean force) {
        OsdMap map = osdmap.pendingMap();
        PgPool pool = orMissing(map.pool(id), "pool id '" + id + "' does not exist");
        String it = "pool '" + map.poolName(id) + "' (id '" + id + "')";
        String erasure = it + " is an erasure-coded pool";
        invalidIf(
                pool.isErasure() && use == PoolRole.METADATA,
                erasure + ".  Use of erasure-coded pools for CephFS metadata is not permitted");
        invalidIf(
                pool.isErasure() && use == PoolRole.FIRST_DATA && !force,
                erasure + ". Use of an EC pool for the default data pool is discouraged;"
                        + " see the online CephFS documentation for more information. Use --force to override.");
        invalidIf(pool.isErasure() && !pool.has(PoolFlag.EC_OVERWRITES), erasure + ", with no overwrite support");
        if (!force && !pool.applications().isEmpty() && !pool.applications().containsKey(APPLICATION)) {
            throw new CommandException(Errno.EINVAL, " " + it + " has a non-CephFS application enabled.");
        }
        refuseIf(
                use != PoolRole.METADATA && pool.isPoolSnapsMode(),
                Errno.EOPNOTSUPP,
                "pool(" + id + ") already has mon-managed snaps; can't attach pool to fs");
    }

    /**
     * Sets the {@code cephfs} application tag that assigns a pool to a file system. OSD caps such as {@code tag cephfs
     * data=NAME} match this tag. A metadata pool also gets Ceph's recovery priority and autoscaler settings.
     */
    private void tag(long id, String key, String name) {
        PgPool pool = Objects.requireNonNull(osdmap.pendingMap().pool(id));
        PgPool.Builder changed = tagged(id, key, name);
        if (key.equals("metadata")) {
            changed.options(pool.options()
                    .with("recovery_priority", 5L)
                    .with("pg_num_min", 16L)
                    .with("pg_autoscale_bias", 4.0));
        }
        osdmap.changePool(id, changed);
    }

    private PgPool.Builder tagged(long id, String key, String name) {
        PgPool pool = Objects.requireNonNull(osdmap.pendingMap().pool(id));
        TreeMap<String, NavigableMap<String, String>> applications = new TreeMap<>(pool.applications());
        TreeMap<String, String> keys = new TreeMap<>(applications.getOrDefault(APPLICATION, SortedCollections.none()));
        keys.put(key, name);
        applications.put(APPLICATION, SortedCollections.copy(keys));
        return pool.toBuilder().applications(applications);
    }

    private CommandHandlerResult fail(CommandInvocation call) {
        int id = lookup.toChange(call);
        mdsmap.pending().fileSystem(id).daemons().values().forEach(daemon -> lookup.checkFailure(call, daemon));
        mdsmap.change(id, fs -> fs.flag(MdsMap.NOT_JOINABLE, true));
        mdsmap.pending().fileSystem(id).daemons().values().forEach(mdsmap::fail);
        return CommandHandlerResult.committed(call.string("fs_name")
                + " marked not joinable; MDS cannot join the cluster. All MDS ranks marked failed.");
    }

    private CommandHandlerResult remove(CommandInvocation call) {
        if (mdsmap.pending().idOf(call.string("fs_name")) == FsMap.NONE) {
            return CommandHandlerResult.committed(
                    "filesystem '" + CommandInvocation.shown(call.string("fs_name")) + "' does not exist");
        }
        int id = lookup.toChange(call);
        invalidIf(
                !mdsmap.pending().fileSystem(id).up().isEmpty(),
                "all MDS daemons must be inactive/failed before removing filesystem. See `ceph fs fail`.");
        requireSure(
                call,
                "this is a DESTRUCTIVE operation and will make data in your filesystem permanently" + " inaccessible.  "
                        + SURE);
        mdsmap.change(map -> map.with(b -> {
            b.fileSystems.remove(id);
            b.defaultId = b.defaultId == id ? FsMap.NONE : b.defaultId;
        }));
        return CommandHandlerResult.committed("");
    }

    private CommandHandlerResult reset(CommandInvocation call) {
        int id = lookup.toChange(call);
        MdsMap old = mdsmap.pending().fileSystem(id);
        invalidIf(
                !old.up().isEmpty(),
                "all MDS daemons must be inactive before resetting filesystem: set the cluster_down flag"
                        + " and use `ceph mds fail` to make this so");
        requireSure(
                call,
                "this is a potentially destructive operation, only for use by experts in disaster" + " recovery.  "
                        + SURE);
        MdsMap reset = fresh(old.name(), old.metadataPool(), old.dataPools()).with(fs -> {
            // The pools keep their format, and the last daemon may still be running.
            fs.compat = old.compat();
            fs.lastFailureOsdEpoch = old.lastFailureOsdEpoch();
            fs.inlineData = old.inlineData();
            fs.standbyCountWanted = old.standbyCountWanted();
            fs.in.add(0);
            fs.failed.add(0);
            fs.stopped.addAll(old.in());
            fs.stopped.addAll(old.stopped());
            fs.stopped.remove(0);
        });
        mdsmap.change(map -> map.with(b -> b.fileSystems.put(id, reset)));
        return CommandHandlerResult.committed("");
    }

    /**
     * Handles {@code fs rename}. The same commit updates the pools' tags, the subvolume auth IDs and
     * {@code mds_join_fs}, and the caps that name the file system.
     */
    private CommandHandlerResult rename(CommandInvocation call) {
        String from = call.string("fs_name");
        String to = call.string("new_fs_name");
        FsMap visible = lookup.pending(call);
        if (visible.idOf(from) == FsMap.NONE) {
            refuseIf(visible.idOf(to) == FsMap.NONE, Errno.ENOENT, "File system '" + from + "' does not exist");
            return CommandHandlerResult.committed(
                    "File system may already have been renamed. Desired file system '" + to + "' exists.");
        }
        int id = lookup.toChange(call);
        lookup.checkChange(call, to);
        invalidIf(to.isEmpty(), "Filesystem name may not be empty");
        invalidIf(
                FsCapsMerger.meansAll(to), "In capabilities, '" + to + "' means all file systems: choose another name");
        invalidIf(mdsmap.pending().idOf(to) != FsMap.NONE, "Desired file system name '" + to + "' already in use");
        requireSure(
                call,
                "this is a potentially disruptive operation, clients must mount the file system with the new name. "
                        + SURE);
        MdsMap fs = mdsmap.pending().fileSystem(id);
        refuseIf(
                !fs.up().isEmpty(),
                Errno.EPERM,
                "CephFS '" + from + "' is not offline. Before renaming a CephFS, it must be marked as down."
                        + " See `ceph fs fail`.");
        refuseIf(
                !fs.has(MdsMap.REFUSE_CLIENT_SESSION),
                Errno.EPERM,
                "CephFS '" + from + "' doesn't refuse clients. Before renaming a CephFS, flag"
                        + " 'refuse_client_session' must be set. See `ceph fs set`.");
        fs.dataPools().forEach(pool -> osdmap.changePool(pool, tagged(pool, "data", to)));
        osdmap.changePool(fs.metadataPool(), tagged(fs.metadataPool(), "metadata", to));
        mdsmap.change(id, b -> b.name = to);
        renameInKeys(from, to);
        configKeys.move(ConfigKeyService.tenantsOf(from), ConfigKeyService.tenantsOf(to));
        options.replaceValue("mds_join_fs", from, to);
        return CommandHandlerResult.committed(
                "File system is renamed. The cephx credentials for the old name apply to the new one.");
    }

    /** Moves all grants to the new name. Under the old one, they would reach the next file system that takes it. */
    private void renameInKeys(String from, String to) {
        for (EntityName name : List.copyOf(auth.entities().keySet())) {
            EntityAuth known = auth.find(name);
            if (known != null) {
                Map<String, String> caps = new FsCapsMerger(known.caps()).renamed(from, to);
                if (!caps.equals(known.caps())) {
                    auth.put(name, new EntityAuth(known.key(), caps));
                }
            }
        }
    }

    private CommandHandlerResult addDataPool(CommandInvocation call) {
        int id = lookup.toChange(call);
        long pool = poolNamedOrNumbered(call.string("pool"));
        checkPool(pool, PoolRole.MORE_DATA, false);
        MdsMap fs = mdsmap.pending().fileSystem(id);
        if (fs.dataPools().contains(pool)) {
            return CommandHandlerResult.committed("data pool " + pool + " is already on fs " + fs.name());
        }
        invalidIf(
                mdsmap.pending().usesPool(pool),
                "pool '" + call.string("pool") + "' is already in use by a file system");
        tag(pool, "data", fs.name());
        mdsmap.change(id, b -> b.dataPools.add(pool));
        return CommandHandlerResult.committed("added data pool " + pool + " to fsmap");
    }

    private CommandHandlerResult removeDataPool(CommandInvocation call) {
        int id = lookup.toChange(call);
        long pool = poolNamedOrNumbered(call.string("pool"));
        int index = mdsmap.pending().fileSystem(id).dataPools().indexOf(pool);
        invalidIf(index == 0, "cannot remove default data pool");
        if (index < 0) {
            return CommandHandlerResult.committed("");
        }
        mdsmap.change(id, b -> b.dataPools.remove(index));
        return CommandHandlerResult.committed("removed data pool " + pool + " from fsmap");
    }

    private CommandHandlerResult setDefault(CommandInvocation call) {
        int id = lookup.toChange(call);
        mdsmap.change(map -> map.with(b -> b.defaultId = id));
        return CommandHandlerResult.committed("");
    }
}
