package io.spirula.mon.auth;

import static io.spirula.common.command.CommandPreconditions.invalidIf;
import static io.spirula.common.command.CommandPreconditions.orMissing;
import static io.spirula.common.command.CommandPreconditions.refuseIf;

import io.spirula.common.auth.EntityAuth;
import io.spirula.common.auth.KeyType;
import io.spirula.common.auth.KeyTypePolicy;
import io.spirula.common.command.CommandCatalog;
import io.spirula.common.command.CommandException;
import io.spirula.common.command.CommandHandlerResult;
import io.spirula.common.command.CommandInvocation;
import io.spirula.common.format.ShellWords;
import io.spirula.common.maps.mon.MonMap;
import io.spirula.common.types.EntityName;
import io.spirula.common.types.EntityType;
import io.spirula.common.types.Errno;
import io.spirula.mon.config.ConfigService;
import io.spirula.mon.monmap.MonmapService;
import io.spirula.mon.quorum.QuorumStatus;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The commands that rotate cephx keys and set the allowed key types: {@code auth rotate} and {@code mon set auth_*}.
 * Sources: mon/AuthMonitor.cc and mon/MonmapMonitor.cc of Ceph 20.2.4.
 */
public record KeyTypeCommands(
        AuthService auth, ConfigService config, MonmapService monmap, Supplier<QuorumStatus> quorum) {
    public void register(CommandCatalog commands) {
        commands.on("auth rotate", this::rotate);
        commands.on("mon set", this::setPolicy);
    }

    /**
     * Handles {@code auth rotate}, which replaces an entity's secret. Unlike in Ceph, the new key has the old key's
     * type by default, because the daemon or client may not support a newer type.
     */
    private CommandHandlerResult rotate(CommandInvocation call) {
        EntityName name = AuthCommands.entityToChange(call);
        KeyType asked = new AuthCommands(auth, config).askedType(call);
        EntityAuth known = orMissing(auth.find(name), "entity does not exist");
        refuseIf(
                name.type() == EntityType.MON
                        && quorum.get().quorum().size() < monmap.map().size(),
                Errno.EBUSY,
                "a monitor is out of the quorum, and could not return with the old key");
        EntityAuth rotated =
                new EntityAuth(auth.newKey(asked == null ? known.key().type() : asked), known.caps());
        auth.put(name, rotated);
        return CommandHandlerResult.committed("", AuthCommands.printed(call, name, rotated));
    }

    private CommandHandlerResult setPolicy(CommandInvocation call) {
        call.require("name", "value");
        MonMap map = monmap.pendingMap();
        KeyTypePolicy old = map.keyPolicy();
        String value = call.string("value");
        KeyTypePolicy next = switch (call.string("name")) {
            case "auth_allowed_ciphers" -> allowing(old, value, call.sender().name());
            case "auth_service_cipher" ->
                new KeyTypePolicy(old.epoch(), allowedCode(old, value), old.allowed(), old.preferred());
            case "auth_preferred_cipher" ->
                new KeyTypePolicy(old.epoch(), old.service(), old.allowed(), allowedCode(old, value));
            default ->
                throw new CommandException(
                        Errno.EINVAL, "unknown name " + CommandInvocation.shown(call.string("name")));
        };
        if (next.equals(old)) {
            return CommandHandlerResult.text("already set");
        }
        monmap.change(map.withKeyPolicy(next));
        return CommandHandlerResult.committed("");
    }

    private static int allowedCode(KeyTypePolicy policy, String name) {
        KeyType type = AuthCommands.typeNamed(name);
        invalidIf(!policy.allows(type), "auth_allowed_ciphers forbids the type " + type);
        return type.code();
    }

    /**
     * Returns the key policy that allows the listed key types. Refuses a list that would lock out the sender or a
     * daemon.
     */
    private KeyTypePolicy allowing(KeyTypePolicy old, String list, EntityName sender) {
        List<Integer> codes = Stream.of(list.split("[, ]+"))
                .map(name -> AuthCommands.typeNamed(name).code())
                .distinct()
                .sorted()
                .toList();
        int strong = KeyType.AES256K.code();
        invalidIf(!codes.contains(strong), "the list must contain aes256k, which the daemons use");
        if (codes.contains(KeyType.AES.code())) {
            return new KeyTypePolicy(old.epoch(), old.service(), codes, old.preferred());
        }
        auth.entities()
                .forEach((name, entity) -> refuseIf(
                        entity.key().type() == KeyType.AES && (name.type() != EntityType.CLIENT || name.equals(sender)),
                        Errno.EPERM,
                        name + " would be locked out: first run 'ceph auth rotate " + ShellWords.quoted(name.toString())
                                + " --key-type aes256k'"));
        return new KeyTypePolicy(old.epoch(), strong, codes, strong);
    }
}
