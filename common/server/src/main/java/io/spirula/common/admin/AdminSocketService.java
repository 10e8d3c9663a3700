package io.spirula.common.admin;

import static io.spirula.common.config.GlobalConf.ADMIN_SOCKET;

import io.spirula.common.command.CommandTable;
import io.spirula.common.command.Json;
import io.spirula.common.config.Config;
import io.spirula.common.config.Option;
import io.spirula.common.config.OptionTable;
import io.spirula.common.config.OptionType;
import io.spirula.common.env.Reactor;
import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves a daemon's admin socket until it is closed, and applies changes of the {@code debug_*} options to the daemon's
 * log.
 */
public final class AdminSocketService implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(AdminSocketService.class);

    private final @Nullable AdminSocket socket;

    private AdminSocketService(@Nullable AdminSocket socket) {
        this.socket = socket;
    }

    /**
     * Registers the {@code log} commands and opens the admin socket. Must be called on the reactor. If the socket
     * cannot be created, logs a warning and continues without it.
     */
    public static AdminSocketService open(Config config, CommandTable commands, Reactor reactor, DaemonLogControl log) {
        addLogCommands(commands, log);
        observeLogLevels(config, log);
        String path = config.get(ADMIN_SOCKET);
        if (path.isBlank()) {
            return new AdminSocketService(null);
        }
        try {
            return new AdminSocketService(new AdminSocket(Path.of(path), commands, reactor));
        } catch (IOException | IllegalArgumentException e) {
            LOG.warn("cannot create the admin socket {}: {}", path, e.toString());
            return new AdminSocketService(null);
        }
    }

    private static void addLogCommands(CommandTable table, DaemonLogControl log) {
        // Lines are written immediately, so there is nothing to flush.
        table.add("log flush", "flush log entries to log file", "", "rw", c -> Json.answer(c, Json.object()));
        table.add("log dump", "dump recent log entries to log file", "", "rw", c -> Json.answer(c, Json.object()));
        table.add("log reopen", "reopen log file", "", "rw", c -> {
            log.reopen();
            return Json.answer(c, Json.object());
        });
    }

    /** Applies the log levels of options such as {@code debug_osd}, now and whenever they change. */
    public static void observeLogLevels(Config config, DaemonLogControl log) {
        for (Option option : OptionTable.all()) {
            if (option.type() == OptionType.LEVELS) {
                Runnable apply = () -> log.level(
                        option.name(), Integer.parseInt(config.value(option).split("/", 2)[0]));
                config.observe(option, apply);
                if (config.sources(option).size() > 1) {
                    apply.run();
                }
            }
        }
    }

    @Override
    public void close() {
        if (socket != null) {
            socket.close();
        }
    }
}
