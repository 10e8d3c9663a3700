package io.spirula.mon.daemon;

import static io.spirula.common.command.CommandPreconditions.invalidIf;
import static io.spirula.common.command.CommandPreconditions.orMissing;

import io.spirula.common.auth.EntityAuth;
import io.spirula.common.auth.KeyType;
import io.spirula.common.command.CommandException;
import io.spirula.common.command.CommandHandlerResult;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.maps.pool.PgPool;
import io.spirula.common.maps.pool.PoolFlag;
import io.spirula.common.mgrlink.MgrModuleIdentity;
import io.spirula.common.mgrlink.MonitorStateChange;
import io.spirula.common.mgrlink.MonitorStateSnapshot;
import io.spirula.common.types.Errno;
import io.spirula.mon.CommandRunner;
import io.spirula.mon.auth.AuthService;
import io.spirula.mon.config.ConfigKeyService;
import io.spirula.mon.config.ConfigService;
import io.spirula.mon.fs.SubvolumeAuthCommands;
import io.spirula.mon.fs.VolumePoolRenamer;
import io.spirula.mon.mdsmap.MdsmapService;
import io.spirula.mon.mgrmap.MgrmapService;
import io.spirula.mon.osdmap.OsdmapService;
import io.spirula.mon.service.PaxosProposalQueue;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Applies and commits the changes to the monitors' state that the manager requests. */
record ManagerChangeApplier(
        OsdmapService osdmap,
        MdsmapService mdsmap,
        MgrmapService mgrmap,
        AuthService auth,
        ConfigService options,
        ConfigKeyService configKeys,
        PaxosProposalQueue proposals,
        CommandRunner commands) {
    static final CommandHandlerResult NOT_READY =
            CommandHandlerResult.refused(Errno.EAGAIN, "the manager is not ready, try again");

    /**
     * Applies the manager's changes and replies after the commit, with the first error or else the result of the last
     * change.
     */
    void submit(List<MonitorStateChange> changes, Consumer<CommandHandlerResult> reply) {
        boolean queued = proposals.whenWriteable(() -> {
            List<CommandHandlerResult> outcomes =
                    changes.stream().map(this::attempt).toList();
            CommandHandlerResult outcome =
                    outcomes.stream().filter(o -> o.result() < 0).findFirst().orElse(outcomes.getLast());
            proposals.proposeNow();
            proposals.whenCommitted(() -> reply.accept(outcome));
        });
        if (!queued) {
            reply.accept(NOT_READY);
        }
    }

    private CommandHandlerResult attempt(MonitorStateChange change) {
        try {
            return make(change);
        } catch (CommandException r) {
            return CommandHandlerResult.refused(r.errno(), r.text());
        } catch (IllegalArgumentException | ArithmeticException e) {
            return CommandHandlerResult.refused(Errno.EINVAL, "invalid argument: " + e.getMessage());
        }
    }

    private CommandHandlerResult make(MonitorStateChange change) {
        return switch (change) {
            case MonitorStateChange.RunCommand c -> commands.runForManager(c.call());
            case MonitorStateChange.SetConfigKey c -> store(c.key(), c.value());
            case MonitorStateChange.SetModuleServiceUrl c -> {
                mgrmap.serve(c.module(), c.url());
                yield CommandHandlerResult.committed("");
            }
            case MonitorStateChange.CreateModuleCephxKey c -> createKey(c.client());
            case MonitorStateChange.EnableSelfManagedSnaps c -> enableSelfManagedSnaps(c.pool());
            case MonitorStateChange.RunSubvolumeAuthCommand c -> subvolumeKeys().run(c.call(), c.location());
            case MonitorStateChange.RenameVolumePools c ->
                new VolumePoolRenamer(osdmap, mdsmap, subvolumeKeys()).rename(c.call());
        };
    }

    private CommandHandlerResult enableSelfManagedSnaps(long id) {
        PgPool pool = orMissing(osdmap.pendingMap().pool(id), "no such pool");
        invalidIf(mdsmap.pending().usesPool(id), "a file system uses the pool");
        invalidIf(pool.isPoolSnapsMode(), "the pool has pool snapshots");
        if (!pool.isUnmanagedSnapsMode()) {
            osdmap.changePool(id, pool.toBuilder().flag(PoolFlag.SELFMANAGED_SNAPS, true));
        }
        return CommandHandlerResult.committed("");
    }

    private SubvolumeAuthCommands subvolumeKeys() {
        return new SubvolumeAuthCommands(auth, configKeys, options);
    }

    private CommandHandlerResult store(String key, @Nullable Bytes value) {
        invalidIf(
                MonitorStateSnapshot.STORE_PREFIXES.stream().noneMatch(key::startsWith),
                "the key is not the manager's");
        if (value == null) {
            configKeys.remove(key);
        } else {
            configKeys.put(key, value);
        }
        return CommandHandlerResult.committed("");
    }

    private CommandHandlerResult createKey(MgrModuleIdentity client) {
        if (client.needsNewKey(auth.find(client.entity()))) {
            // The secret is new, because the creator of the old key may not have these capabilities.
            auth.put(client.entity(), new EntityAuth(auth.newKey(KeyType.AES256K), client.caps()));
        }
        return CommandHandlerResult.committed("");
    }
}
