package io.spirula.mon.daemon;

import static io.spirula.common.control.CommandPreconditions.invalidIf;

import io.spirula.common.auth.EntityAuth;
import io.spirula.common.auth.KeyType;
import io.spirula.common.command.CommandException;
import io.spirula.common.command.Outcome;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.mgrlink.ModuleClient;
import io.spirula.common.mgrlink.MonitorChange;
import io.spirula.common.mgrlink.MonitorState;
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
    static final Outcome NOT_READY = Outcome.refused(Errno.EAGAIN, "the manager is not ready, try again");

    /**
     * Applies the manager's changes and replies after the commit, with the first error or else the result of the last
     * change.
     */
    void submit(List<MonitorChange> changes, Consumer<Outcome> reply) {
        boolean queued = proposals.whenWriteable(() -> {
            List<Outcome> outcomes = changes.stream().map(this::attempt).toList();
            Outcome outcome =
                    outcomes.stream().filter(o -> o.result() < 0).findFirst().orElse(outcomes.getLast());
            proposals.proposeNow();
            proposals.whenCommitted(() -> reply.accept(outcome));
        });
        if (!queued) {
            reply.accept(NOT_READY);
        }
    }

    private Outcome attempt(MonitorChange change) {
        try {
            return make(change);
        } catch (CommandException r) {
            return Outcome.refused(r.errno(), r.text());
        } catch (IllegalArgumentException | ArithmeticException e) {
            return Outcome.refused(Errno.EINVAL, "invalid argument: " + e.getMessage());
        }
    }

    private Outcome make(MonitorChange change) {
        return switch (change) {
            case MonitorChange.RunCommand c -> commands.runForManager(c.call());
            case MonitorChange.StoreValue c -> store(c.key(), c.value());
            case MonitorChange.PublishService c -> {
                mgrmap.serve(c.module(), c.url());
                yield Outcome.committed("");
            }
            case MonitorChange.CreateKey c -> createKey(c.client());
            case MonitorChange.SubvolumeAccess c -> subvolumeKeys().run(c.call(), c.location());
            case MonitorChange.RenameVolumePools c ->
                new VolumePoolRenamer(osdmap, mdsmap, subvolumeKeys()).rename(c.call());
        };
    }

    private SubvolumeAuthCommands subvolumeKeys() {
        return new SubvolumeAuthCommands(auth, configKeys, options);
    }

    private Outcome store(String key, @Nullable Bytes value) {
        invalidIf(!key.startsWith(MonitorState.STORE_PREFIX), "the key is not the manager's");
        if (value == null) {
            configKeys.remove(key);
        } else {
            configKeys.put(key, value);
        }
        return Outcome.committed("");
    }

    private Outcome createKey(ModuleClient client) {
        if (client.needsNewKey(auth.find(client.entity()))) {
            // The secret is new, because the creator of the old key may not have these capabilities.
            auth.put(client.entity(), new EntityAuth(auth.newKey(KeyType.AES256K), client.caps()));
        }
        return Outcome.committed("");
    }
}
