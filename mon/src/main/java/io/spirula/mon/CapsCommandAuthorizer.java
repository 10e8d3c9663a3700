package io.spirula.mon;

import io.spirula.common.admission.CommandAuthorizer;
import io.spirula.common.admission.ConfigAccessPolicy;
import io.spirula.common.auth.caps.MgrCaps;
import io.spirula.common.auth.caps.MonCaps;
import io.spirula.common.command.CommandHandlerResult;
import io.spirula.common.command.CommandInvocation;
import io.spirula.common.command.CommandSpec;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.mgrlink.MgrModuleIdentity;
import io.spirula.common.mgrlink.MgrModuleNames;
import io.spirula.common.types.EntityName;
import io.spirula.common.types.Errno;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Checks the commands sent to a monitor or the manager against the sender's mon and mgr caps. Ceph:
 * Monitor::_allowed_command, DaemonServer::_allowed_command.
 */
public record CapsCommandAuthorizer(CommandRecipient destination, MonCaps mon, MgrCaps mgr)
        implements CommandAuthorizer {
    private static final String NO_MGR_CAPS = "access denied: does your client key have mgr caps? "
            + "See http://docs.ceph.com/en/latest/mgr/administrator/#client-authentication";

    /**
     * The recipient that a command is addressed to: the monitors or the manager as a service, or one daemon process
     * ({@code ceph tell}).
     */
    public enum CommandRecipient {
        MONITORS,
        MANAGER,
        MONITOR_PROCESS,
        MANAGER_PROCESS
    }

    @Override
    public @Nullable CommandHandlerResult refusal(CommandSpec spec, CommandInvocation call) {
        if (destination == CommandRecipient.MONITORS && spec.prefix().equals("crash post") && isDaemon(call)) {
            return null;
        }
        Map<String, String> arguments = call.texts();
        String denial = switch (destination) {
            case MONITORS ->
                !mon.allows(spec.module(), spec.prefix(), arguments, spec.requiredPermission())
                        ? "access denied"
                        : !spec.isForManager() || managerAllows(spec, arguments) ? null : NO_MGR_CAPS;
            case MANAGER -> managerAllows(spec, arguments) ? null : NO_MGR_CAPS;
            case MONITOR_PROCESS -> mon.allows("mon", call.prefix(), arguments, "rwx") ? null : "insufficient caps";
            case MANAGER_PROCESS -> mgr.allowsAll() ? null : NO_MGR_CAPS;
        };
        if (denial != null) {
            return CommandHandlerResult.refused(Errno.EACCES, denial);
        }
        if (destination == CommandRecipient.MANAGER && !spec.isForManager()) {
            return unknown(call);
        }
        return !mon.managesKeys() && canEscalatePrivileges(spec, call.input(), arguments)
                ? CommandHandlerResult.refused(
                        Errno.EACCES, "access denied: this needs the mon caps of 'ceph auth', too")
                : null;
    }

    /**
     * Returns whether a command's sender is a daemon. Daemons post their crash reports with their own keys, whose usual
     * caps do not allow that. Gateways have the keys of clients.
     */
    private boolean isDaemon(CommandInvocation call) {
        EntityName name = call.sender().name();
        return switch (name.type()) {
            case MON -> true;
            case OSD, MDS -> mon.allows("log", "w");
            case CLIENT -> mon.hasGatewayProfile() || (name.id() + ".").startsWith("rgw.") && mon.allows("log", "w");
            default -> false;
        };
    }

    /** Returns the error for an unknown command. The manager's text is Ceph's, because go-ceph matches on it. */
    @Override
    public CommandHandlerResult unknown(CommandInvocation call) {
        return destination == CommandRecipient.MANAGER
                ? CommandHandlerResult.refused(
                        Errno.EINVAL, "No handler found for '" + CommandInvocation.shown(call.prefix()) + "'")
                : CommandAuthorizer.super.unknown(call);
    }

    @Override
    public boolean allows(CommandSpec spec, Map<String, String> arguments) {
        String module = MgrModuleNames.moduleOf(spec.prefix());
        if (module.equals("rbd_support")) {
            return mgr.allows("", module, "", arguments, spec.requiredPermission());
        }
        return managerAllows(spec, arguments)
                && (destination != CommandRecipient.MONITORS
                        || mon.allows(spec.module(), spec.prefix(), arguments, spec.requiredPermission()));
    }

    private boolean managerAllows(CommandSpec spec, Map<String, String> arguments) {
        String module = MgrModuleNames.moduleOf(spec.prefix());
        // Monitor commands need no mgr caps, so that the manager reports them as unknown instead of denied.
        String permission = spec.isForManager() ? spec.requiredPermission() : "";
        return mgr.allows(module.isEmpty() ? spec.module() : "py", module, spec.prefix(), arguments, permission);
    }

    private boolean canEscalatePrivileges(CommandSpec spec, Bytes input, Map<String, String> arguments) {
        String first = spec.words().getFirst();
        if (destination == CommandRecipient.MONITOR_PROCESS || destination == CommandRecipient.MANAGER_PROCESS) {
            return first.equals("config") || first.equals("injectargs");
        }
        return switch (spec.prefix()) {
            case "config set", "config rm" ->
                isSet(arguments, "force")
                        || !ConfigAccessPolicy.isTuning(
                                        arguments.getOrDefault("name", "").replace(' ', '_'))
                                && !namesArgument(spec, arguments, "name");
            case "auth get-or-create" -> MgrModuleIdentity.isReserved(arguments.getOrDefault("entity", ""));
            case "auth rotate" ->
                MgrModuleIdentity.isReserved(arguments.getOrDefault("entity", ""))
                        || !namesArgument(spec, arguments, "entity");
            case "fs authorize" -> {
                // Daemons trust each other by the type of their names, whatever their capabilities are.
                String entity = arguments.getOrDefault("entity", "");
                yield !entity.startsWith("client.") || MgrModuleIdentity.isReserved(entity);
            }
            case "fs subvolume authorize" ->
                MgrModuleIdentity.isReserved("client." + arguments.get("auth_id"))
                        || isSet(arguments, "allow_existing_id");
            // OSD capabilities refer to the names and tags of pools. Gateways give new pools their first tag.
            case "osd pool rename",
                    "fs rename",
                    "fs volume rename",
                    "osd pool application set",
                    "osd pool application rm",
                    "osd pool application disable" -> !namesCommand(spec, arguments);
            case "fs volume create" -> // It would tag pools that exist already.
                !arguments.getOrDefault("data_pool", "").isEmpty()
                        && !mon.allows("fs", "rw")
                        && !namesCommand(spec, arguments);
            case "osd pool application enable" ->
                isSet(arguments, "yes_i_really_mean_it") && !namesCommand(spec, arguments);
            case "osd new" -> !input.isEmpty() && !namesCommand(spec, arguments); // OSD keys can use any pool.
            default -> first.equals("dashboard") || first.equals("config") && spec.isWrite();
        };
    }

    private static boolean isSet(Map<String, String> arguments, String flag) {
        return !arguments.getOrDefault(flag, "false").equals("false");
    }

    /**
     * Returns whether an {@code allow command} grant in the sender's mon caps permits the call. Also returns true for a
     * sender with full caps for {@code ceph auth}, so callers must handle such senders first.
     */
    private boolean namesCommand(CommandSpec spec, Map<String, String> arguments) {
        return mon.allows("auth", spec.prefix(), arguments, "rwx");
    }

    /** Returns whether an {@code allow command} grant permits the call and constrains the given argument. */
    private boolean namesArgument(CommandSpec spec, Map<String, String> arguments, String argument) {
        Map<String, String> others = new TreeMap<>(arguments);
        others.remove(argument);
        return namesCommand(spec, arguments) && !namesCommand(spec, others);
    }
}
