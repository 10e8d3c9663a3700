package io.spirula.mon.fs;

import static io.spirula.common.command.CommandPreconditions.orInvalid;
import static io.spirula.common.command.CommandPreconditions.refuseIf;
import static io.spirula.common.command.CommandPreconditions.requireSure;

import io.spirula.common.command.CommandCatalog;
import io.spirula.common.command.CommandException;
import io.spirula.common.command.CommandHandlerResult;
import io.spirula.common.command.CommandInvocation;
import io.spirula.common.maps.dump.FsMapText;
import io.spirula.common.maps.fs.FsMap;
import io.spirula.common.maps.fs.MdsInfo;
import io.spirula.common.message.CompatSet;
import io.spirula.common.types.Errno;
import io.spirula.mon.log.LogService;
import io.spirula.mon.mdsmap.MdsRoleTransitions;
import io.spirula.mon.mdsmap.MdsmapService;
import org.jspecify.annotations.Nullable;

/** The commands that change the roles of metadata servers. Replies follow Ceph's mon/MDSMonitor.cc. */
public record MdsCommands(MdsmapService mdsmap, LogService log, FsLookup lookup) {

    public void register(CommandCatalog commands) {
        commands.on("mds freeze", this::freeze);
        commands.on("mds fail", this::fail);
        commands.on("mds repaired", this::repaired);
        commands.on("mds rm", this::remove);
        commands.on("mds rmfailed", this::removeFailed);
        commands.on("mds compat rm_compat", c -> removeFeature(c, false));
        commands.on("mds compat rm_incompat", c -> removeFeature(c, true));
    }

    /**
     * Returns the MDS that {@code who} names, or null if there is none.
     *
     * @throws CommandException if the sender may not change that MDS's file system
     */
    private @Nullable MdsInfo toChange(CommandInvocation call, String who) {
        FsMap map = lookup.pending(call);
        MdsInfo daemon = FsLookup.daemon(map, who);
        if (daemon != null) {
            lookup.checkChange(
                    call,
                    daemon.rank() == MdsInfo.NO_RANK
                            ? ""
                            : map.viewOf(daemon.gid()).name());
        }
        return daemon;
    }

    private FsLookup.MdsRole toChange(CommandInvocation call) {
        FsMap map = lookup.pending(call);
        FsLookup.MdsRole role = FsLookup.role(map, call.string("role"));
        lookup.checkChange(call, map.fileSystem(role.id()).name());
        return role;
    }

    private CommandHandlerResult freeze(CommandInvocation call) {
        MdsInfo daemon =
                orInvalid(toChange(call, call.string("role_or_gid")), FsLookup.noDaemon(call.string("role_or_gid")));
        boolean frozen = FsLookup.bool(call.string("val"));
        mdsmap.change(map -> MdsRoleTransitions.put(map, daemon.with(d -> d.frozen = frozen)));
        return CommandHandlerResult.committed((frozen ? "freezing" : "unfreezing") + " mds." + daemon.gid());
    }

    private CommandHandlerResult fail(CommandInvocation call) {
        String who = call.string("role_or_gid");
        MdsInfo daemon = toChange(call, who);
        if (daemon == null) {
            return CommandHandlerResult.text(FsLookup.noDaemon(who) + "MDS named '" + CommandInvocation.shown(who)
                    + "' does not exist, is not up or you lack the permission to see.");
        }
        lookup.checkFailure(call, daemon);
        mdsmap.fail(daemon);
        log.info("daemon mds." + daemon.name() + " marked failed by "
                + call.sender().entity());
        return CommandHandlerResult.committed("failed mds gid " + daemon.gid());
    }

    private CommandHandlerResult remove(CommandInvocation call) {
        long gid = call.integer("gid", -1);
        MdsInfo daemon = toChange(call, Long.toString(gid));
        if (daemon == null || daemon.gid() != gid) {
            return CommandHandlerResult.text("mds gid " + gid + " does not exist");
        }
        refuseIf(
                daemon.state().code() > 0,
                Errno.EBUSY,
                "cannot remove active mds." + daemon.name() + " rank " + daemon.rank());
        mdsmap.fail(daemon);
        return CommandHandlerResult.committed("removed mds gid " + gid);
    }

    private CommandHandlerResult repaired(CommandInvocation call) {
        FsLookup.MdsRole role = toChange(call);
        if (!mdsmap.pending().fileSystem(role.id()).damaged().contains(role.rank())) {
            return CommandHandlerResult.text("nothing to do: rank is not damaged");
        }
        mdsmap.change(role.id(), fs -> {
            fs.damaged.remove(role.rank());
            fs.failed.add(role.rank());
        });
        return CommandHandlerResult.committed("repaired: restoring rank " + role);
    }

    private CommandHandlerResult removeFailed(CommandInvocation call) {
        requireSure(
                call,
                "WARNING: this can make your filesystem inaccessible! "
                        + "Add --yes-i-really-mean-it if you are sure you wish to continue.");
        FsLookup.MdsRole role;
        try {
            role = toChange(call);
        } catch (CommandException r) {
            return CommandHandlerResult.refused(Errno.EINVAL, r.text() + "invalid role '" + call.string("role") + "'");
        }
        mdsmap.change(role.id(), fs -> fs.failed.remove(role.rank()));
        return CommandHandlerResult.committed("removed failed mds." + role);
    }

    private CommandHandlerResult removeFeature(CommandInvocation call, boolean incompatible) {
        lookup.checkChange(call, "");
        long feature = call.integer("feature", 0);
        CompatSet before = mdsmap.pending().defaultCompat();
        CompatSet after = FsSettingCommands.withFeature(before, incompatible, feature, null);
        String what = (incompatible ? "incompat" : "compat") + " feature " + feature;
        if (after.equals(before)) {
            return CommandHandlerResult.text(what + " not present in " + FsMapText.of(before));
        }
        mdsmap.change(map -> map.with(b -> b.defaultCompat = after));
        return CommandHandlerResult.committed("removing " + what);
    }
}
