package io.spirula.mon.daemon;

import static io.spirula.common.command.CommandPreconditions.invalidIf;

import io.spirula.common.command.ArgumentSpec;
import io.spirula.common.command.CommandException;
import io.spirula.common.command.CommandHandlerResult;
import io.spirula.common.command.CommandInvocation;
import io.spirula.common.command.CommandSpec;
import io.spirula.common.command.CommandTable;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.MalformedInput;
import io.spirula.common.maps.OsdMap;
import io.spirula.common.types.Errno;
import io.spirula.mon.osdmap.OsdmapService;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Computes the OSD map that a command would make, for {@code ceph what-if}. The command's own handler does that, so the
 * preview refuses what the command would refuse.
 */
record OsdMapPreview(OsdmapService osdmap, CommandTable commands) {
    private static final Logger LOG = LoggerFactory.getLogger(OsdMapPreview.class);

    /** The commands that change placements. Their handlers change nothing but the OSD map. */
    private static final List<String> PREFIXES = List.of(
            "osd out",
            "osd in",
            "osd down",
            "osd reweight",
            "osd crush reweight",
            "osd crush reweight-subtree",
            "osd crush move",
            "osd crush tunables",
            "osd pool set");

    private static final List<String> POOL_SETTINGS = List.of("size", "min_size", "crush_rule", "pg_num", "pgp_num");

    /** Returns the encoded map as the output, or the command's refusal. */
    CommandHandlerResult of(List<String> words) {
        try {
            CommandInvocation call = parse(words);
            invalidIf(
                    call.has("var") && !POOL_SETTINGS.contains(call.string("var")),
                    "what-if knows these settings of a pool: " + String.join(", ", POOL_SETTINGS));
            return CommandHandlerResult.output(osdmap.preview(() -> run(call)).encoded());
        } catch (CommandException e) {
            return CommandHandlerResult.refused(e.errno(), e.text());
        } catch (IllegalArgumentException | ArithmeticException | MalformedInput e) {
            return CommandHandlerResult.refused(
                    Errno.EINVAL, "invalid argument: " + CommandInvocation.shown(String.valueOf(e.getMessage())));
        } catch (RuntimeException e) { // Nothing has changed, so a reader must not be able to end the monitor.
            LOG.error("the preview of a command has failed", e);
            return CommandHandlerResult.refused(Errno.EIO, "internal error, see the monitor's log");
        }
    }

    private void run(CommandInvocation call) {
        CommandHandlerResult result = commands.run(call);
        if (result.result() < 0) {
            throw new CommandException(-result.result(), result.text());
        }
    }

    private CommandInvocation parse(List<String> words) {
        CommandSpec spec = commands.all().stream()
                .map(CommandTable.Command::spec)
                .filter(one -> PREFIXES.contains(one.prefix()) && Collections.indexOfSubList(words, one.words()) == 0)
                .findFirst()
                .orElseThrow(() -> new CommandException(
                        Errno.EINVAL, "what-if knows these commands: " + String.join(", ", PREFIXES)));
        ArrayDeque<String> rest = new ArrayDeque<>(words.subList(spec.words().size(), words.size()));
        Map<String, Object> arguments = new LinkedHashMap<>();
        for (ArgumentSpec argument : spec.arguments()) {
            if (argument.required()) {
                invalidIf(rest.isEmpty(), spec.prefix() + " needs the argument " + argument.name());
                arguments.put(argument.name(), take(argument, rest));
            } else if (argument.name().equals("yes_i_really_mean_it")) {
                arguments.put(argument.name(), true);
            }
        }
        invalidIf(!rest.isEmpty(), "unused arguments: " + CommandInvocation.shown(String.join(" ", rest)));
        return new CommandInvocation(spec.prefix(), arguments, Bytes.EMPTY, CommandInvocation.Caller.NOBODY, words);
    }

    private Object take(ArgumentSpec argument, ArrayDeque<String> words) {
        if (argument.many()) {
            List<String> all = argument.name().equals("ids")
                    ? words.stream().distinct().flatMap(this::osds).distinct().toList()
                    : List.copyOf(words);
            words.clear();
            return all;
        }
        return switch (argument.type()) {
            case "CephFloat" -> {
                String number = words.remove();
                invalidIf(
                        !number.matches("[0-9]{0,9}\\.?[0-9]{1,20}"), argument.name() + " must be a number from 0 on");
                yield Double.valueOf(number);
            }
            case "CephOsdName" -> Long.valueOf(words.remove().replaceFirst("^osd\\.", ""));
            default -> words.remove();
        };
    }

    /** Returns the IDs of an OSD, or of all OSDs in a CRUSH bucket such as a host. */
    private Stream<String> osds(String word) {
        OsdMap map = osdmap.map();
        Integer item = word.matches("[0-9]{1,9}")
                ? Integer.valueOf(word)
                : map.crushMap().itemId(word);
        if (item == null || item >= 0 && !map.exists(item)) {
            throw new CommandException(
                    Errno.ENOENT, "there is no OSD or CRUSH bucket '" + CommandInvocation.shown(word) + "'");
        }
        return item >= 0
                ? Stream.of(item.toString())
                : map.crushMap().leaves(item).stream().map(String::valueOf);
    }
}
