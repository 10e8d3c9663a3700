package io.spirula.mon.config;

import static io.spirula.common.command.CommandPreconditions.orMissing;
import static io.spirula.common.command.CommandPreconditions.refuseIf;
import static io.spirula.common.config.MonConf.MON_CONFIG_KEY_MAX_ENTRY_SIZE;

import io.spirula.common.command.CommandCatalog;
import io.spirula.common.command.CommandHandlerResult;
import io.spirula.common.command.CommandInvocation;
import io.spirula.common.command.Json;
import io.spirula.common.config.Config;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.types.Errno;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/** The commands of {@code ceph config-key}. Replies follow Ceph's mon/KVMonitor.cc. */
public record ConfigKeyCommands(ConfigKeyService keys, Config config) {

    public void register(CommandCatalog commands) {
        commands.on("config-key get", this::get);
        commands.on("config-key set", this::set);
        commands.on("config-key rm", this::remove);
        commands.on("config-key exists", this::exists);
        commands.json("config-key ls", this::list);
        commands.json("config-key dump", this::dump);
    }

    private static String accessibleKey(CommandInvocation call) {
        String key = call.string("key");
        refuseIf(!ConfigKeyService.isAccessible(key, call.sender().caps()), Errno.EACCES, "access denied");
        return key;
    }

    private CommandHandlerResult get(CommandInvocation call) {
        return CommandHandlerResult.output(orMissing(keys.value(accessibleKey(call)), ""));
    }

    private CommandHandlerResult set(CommandInvocation call) {
        String key = accessibleKey(call);
        Bytes value = call.has("val") ? Bytes.of(call.string("val")) : call.input();
        long limit = config.get(MON_CONFIG_KEY_MAX_ENTRY_SIZE);
        refuseIf(
                value.size() > limit,
                Errno.EFBIG,
                "error: entry size limited to " + limit
                        + " bytes. Use 'mon config key max entry size' to manually adjust");
        keys.put(key, value);
        return CommandHandlerResult.committed("set " + key);
    }

    private CommandHandlerResult remove(CommandInvocation call) {
        keys.remove(accessibleKey(call));
        return CommandHandlerResult.committed("key deleted");
    }

    private CommandHandlerResult exists(CommandInvocation call) {
        String key = call.string("key");
        return keys.value(key) == null
                ? CommandHandlerResult.refused(Errno.ENOENT, "key '" + key + "' doesn't exist")
                : CommandHandlerResult.text("key '" + key + "' exists");
    }

    private Object list(CommandInvocation call) {
        List<Object> names = new ArrayList<>();
        keys.scan("", (key, value) -> names.add(key));
        return names;
    }

    private Object dump(CommandInvocation call) {
        Json all = Json.object();
        keys.scan(call.string("key", ""), (key, value) -> {
            if (ConfigKeyService.isAccessible(key, call.sender().caps())) {
                all.put(key, shown(value));
            }
        });
        return all;
    }

    private static String shown(Bytes value) {
        try {
            String text = StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(ByteBuffer.wrap(value.toArray()))
                    .toString();
            if (text.chars().noneMatch(c -> c < 0x20 && c != '\n' && c != '\t')) {
                return text;
            }
        } catch (CharacterCodingException e) {
            // The value is not text.
        }
        return "<<< binary blob of length " + value.size() + " >>>";
    }
}
