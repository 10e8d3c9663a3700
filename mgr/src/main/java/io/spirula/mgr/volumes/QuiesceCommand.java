package io.spirula.mgr.volumes;

import static io.spirula.common.command.CommandPreconditions.refuseIf;

import io.spirula.common.command.CommandHandlerResult;
import io.spirula.common.command.CommandInvocation;
import io.spirula.common.command.Json;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.maps.fs.MdsCompat;
import io.spirula.common.maps.fs.MdsInfo;
import io.spirula.common.maps.fs.MdsMap;
import io.spirula.common.maps.fs.MdsState;
import io.spirula.common.types.Errno;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/**
 * One call of {@code fs quiesce}. Resolves the member subvolumes to paths and forwards the command to MDS rank 0, which
 * keeps the quiesce sets. The manager has no state of its own. Source: VolumeClient.quiesce in the module volumes.
 *
 * @param allowed tests whether the sender's caps permit the command with the given arguments
 */
record QuiesceCommand(CommandInvocation call, Predicate<Map<String, String>> allowed) {
    private static final int MAX_MEMBERS = 1024;
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    /** The timeout of a command with {@code --await}. It exceeds the hour after which the MDS stops waiting. */
    private static final Duration AWAIT_TIMEOUT = TIMEOUT.plusHours(1);

    /**
     * Sends the quiesce command to MDS rank 0, and returns the reply. Callers must handle errors in three forms: a
     * thrown {@code CommandException}, a failed future, or a result with an errno.
     */
    CompletableFuture<CommandHandlerResult> run(SubvolumeBackend client, SubvolumeBackend.Volume volume, MdsMap fs) {
        MdsInfo leader = fs.holder(0);
        if (leader == null || leader.state() != MdsState.ACTIVE) {
            return refused(Errno.EAGAIN, "rank 0 of '" + fs.name() + "' is not active, try again");
        }
        if (!fs.compat().canWrite(MdsCompat.SPIRULA)) {
            return refused(Errno.EOPNOTSUPP, "Ceph's metadata servers cannot quiesce with these monitors");
        }
        // In Ceph, the daemon that is named only points to the leader.
        long named = call.integer("with_leader", leader.gid());
        refuseIf(!fs.daemons().containsKey(named), Errno.ENOENT, "mds." + named + " does not serve this volume");
        if (call.flag("leader")) {
            return CompletableFuture.completedFuture(CommandHandlerResult.output("mds." + named + "\n")
                    .withText("Resolved the quiesce leader for volume '" + fs.name() + "' as gid " + named));
        }
        List<String> members = call.strings("members");
        refuseIf(members.size() > MAX_MEMBERS, Errno.E2BIG, "a command names at most " + MAX_MEMBERS + " members");
        Duration timeout = call.flag("await") || call.has("await_for") ? AWAIT_TIMEOUT : TIMEOUT;
        return client.paths(volume, members.stream().map(this::getpath).toList())
                .thenCompose(paths -> client.tell(leader, forRank(paths), timeout));
    }

    private static CompletableFuture<CommandHandlerResult> refused(int errno, String text) {
        return CompletableFuture.completedFuture(CommandHandlerResult.refused(errno, text));
    }

    /**
     * Builds the {@code fs subvolume getpath} command that resolves a member of a quiesce set to its path. First checks
     * that the sender's caps permit access to that subvolume and its subvolume group.
     */
    private CommandInvocation getpath(String member) {
        String[] names = member.replaceAll("^(file:)?/*|(?<!/)/+$", "").split("/", -1);
        refuseIf(
                names.length > 2,
                Errno.EINVAL,
                "The `<group>/<subvol>` member syntax is accepted with no more than one group");
        Map<String, String> arguments = new HashMap<>(call.texts());
        arguments.put("members", "[" + member + "]");
        arguments.put("sub_name", names[names.length - 1]);
        if (names.length == 2) {
            arguments.put("group_name", names[0]);
        }
        refuseIf(!allowed.test(arguments), Errno.EACCES, "access denied to the member '" + member + "'");
        arguments.keySet().retainAll(List.of("vol_name", "group_name", "sub_name"));
        return new CommandInvocation(
                "fs subvolume getpath", Map.copyOf(arguments), Bytes.EMPTY, call.sender(), List.of());
    }

    /**
     * Builds the {@code quiesce db} command for the MDS. If the sender's caps do not cover the whole volume, the
     * command is limited to the quiesce sets that the sender owns.
     */
    private Json forRank(List<String> paths) {
        Json command = Json.object()
                .put("prefix", "quiesce db")
                .put("roots", paths)
                .put("owner", call.sender().entity())
                .put("own_only", !allowed.test(Map.of("vol_name", call.string("vol_name"))));
        for (String name : List.of("include", "exclude", "reset", "release", "cancel", "query", "all", "await")) {
            command.put(name, call.flag(name));
        }
        for (String name : List.of("set_id", "if_version", "timeout", "expiration", "await_for")) {
            if (call.has(name)) {
                Object value = call.arguments().get(name);
                command.put(name, value instanceof Double seconds ? Json.raw(seconds.toString()) : value);
            }
        }
        return command;
    }
}
