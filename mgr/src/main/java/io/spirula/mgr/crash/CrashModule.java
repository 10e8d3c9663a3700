package io.spirula.mgr.crash;

import static io.spirula.common.config.MgrConf.MGR_CRASH_RETAIN_INTERVAL;
import static io.spirula.common.config.MgrConf.MGR_CRASH_WARN_RECENT_INTERVAL;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.spirula.common.aws.Hmac;
import io.spirula.common.command.CommandCatalog;
import io.spirula.common.command.CommandHandlerResult;
import io.spirula.common.command.CommandInvocation;
import io.spirula.common.command.CommandOutputFormats;
import io.spirula.common.command.Json;
import io.spirula.common.config.Config;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.env.Clock;
import io.spirula.common.format.TextTable;
import io.spirula.common.health.HealthWarningFactory;
import io.spirula.common.json.Jackson;
import io.spirula.common.maps.HealthCheck;
import io.spirula.common.timer.PeriodicTrigger;
import io.spirula.common.types.Errno;
import io.spirula.mgr.cluster.ModuleConfigKeyStore;
import io.spirula.mgr.module.ManagerCommandDispatcher;
import io.spirula.mgr.module.ManagerModule;
import java.nio.charset.StandardCharsets;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * The commands of {@code ceph crash}, which manage reports of crashed daemons. The reports are in the config-key store,
 * under the same keys as in upstream Ceph. Source: pybind/mgr/crash/module.py.
 */
public final class CrashModule implements ManagerModule {
    private static final String KEYS = "mgr/crash/crash/";
    private static final String ID = "crash_id";
    private static final ObjectMapper MAPPER = Jackson.mapper();
    private static final DateTimeFormatter ARCHIVED =
            DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm:ss.SSSSSS").withZone(ZoneOffset.UTC);
    private static final int REPORT_BYTES_MAX = 64 << 10;
    private static final int ALL_BYTES_MAX = 4 << 20;
    private static final int KEPT_PER_DAEMON = 10;

    private static final Duration BETWEEN_PRUNINGS = Duration.ofMinutes(10);

    private final ModuleConfigKeyStore keys;
    private final Config config;
    private final Clock clock;
    private final PeriodicTrigger prunings;

    public CrashModule(ModuleConfigKeyStore keys, Config config, Clock clock) {
        this.keys = keys;
        this.config = config;
        this.clock = clock;
        prunings = new PeriodicTrigger(clock);
    }

    @Override
    public void register(ManagerCommandDispatcher manager) {
        CommandCatalog commands = manager.catalog();
        commands.on("crash ls", c -> list(c, crash -> true));
        commands.on("crash ls-new", c -> list(c, CrashModule::isNew));
        commands.on("crash info", this::info);
        commands.on("crash post", this::post);
        commands.on("crash rm", this::remove);
        commands.on("crash prune", this::prune);
        commands.on("crash stat", this::stat);
        commands.on("crash json_report", this::report);
        commands.on("crash archive", this::archive);
        commands.on("crash archive-all", this::archiveAll);
    }

    /** The main facts of a crash report. Its message is one short line. */
    public record Summary(String id, String daemon, Instant time, String message) {}

    /** Returns the crashes that nobody has archived, the oldest first. */
    public static List<Summary> unarchived(ModuleConfigKeyStore keys) {
        return all(keys).values().stream()
                .filter(CrashModule::isNew)
                .map(crash -> new Summary(
                        text(crash, ID),
                        CommandInvocation.shown(text(crash, "entity_name")),
                        time(crash).orElse(Instant.EPOCH),
                        CommandInvocation.shown(text(crash, "assert_msg").replaceFirst("(?s)\n.*", ""))))
                .toList();
    }

    private Map<String, ObjectNode> all() {
        return all(keys);
    }

    private static Map<String, ObjectNode> all(ModuleConfigKeyStore keys) {
        Map<String, ObjectNode> all = new TreeMap<>();
        keys.scan(KEYS, (key, value) -> {
            if (Jackson.treeOrMissing(value.utf8()) instanceof ObjectNode crash) {
                all.put(key.substring(KEYS.length()), crash);
            }
        });
        return all;
    }

    private static boolean isNew(ObjectNode crash) {
        return !crash.has("archived");
    }

    private static String text(ObjectNode crash, String field) {
        return crash.path(field).asText("");
    }

    private static Object json(JsonNode node) {
        try {
            return Json.raw(MAPPER.writer(SerializationFeature.ORDER_MAP_ENTRIES_BY_KEYS)
                    .writeValueAsString(MAPPER.treeToValue(node, Object.class)));
        } catch (JsonProcessingException e) {
            throw new IllegalStateException(e);
        }
    }

    private CommandHandlerResult list(CommandInvocation call, Predicate<ObjectNode> wanted) {
        List<ObjectNode> crashes = all().values().stream().filter(wanted).toList();
        if (!call.format().equals("plain")) {
            return CommandOutputFormats.indented(Json.list(crashes, CrashModule::json));
        }
        TextTable table = new TextTable("ID", "ENTITY", "NEW");
        crashes.forEach(c -> table.row(text(c, ID), text(c, "entity_name"), isNew(c) ? " * " : ""));
        return CommandHandlerResult.output(
                crashes.isEmpty() ? "" : table.toString().replace("\n", "  \n"));
    }

    private static String text(CommandInvocation call, String argument) {
        call.require(argument);
        return call.text(argument);
    }

    private static String id(CommandInvocation call) {
        return text(call, "id");
    }

    private CommandHandlerResult info(CommandInvocation call) {
        ObjectNode crash = all().get(id(call));
        return crash == null
                ? CommandHandlerResult.refused(Errno.EINVAL, "crash info: " + id(call) + " not found")
                : CommandOutputFormats.indented(json(crash));
    }

    private CommandHandlerResult post(CommandInvocation call) {
        if (call.input().size() > REPORT_BYTES_MAX) {
            return CommandHandlerResult.refused(
                    Errno.EFBIG, "a crash report has at most " + REPORT_BYTES_MAX + " bytes");
        }
        ObjectNode crash;
        try {
            if (!(MAPPER.readTree(call.inputText(REPORT_BYTES_MAX)) instanceof ObjectNode object)) {
                return CommandHandlerResult.refused(Errno.EINVAL, "malformed crash metadata: not an object");
            }
            crash = object;
        } catch (JsonProcessingException e) {
            return CommandHandlerResult.refused(Errno.EINVAL, "malformed crash metadata: " + e.getOriginalMessage());
        }
        for (String field : List.of(ID, "timestamp")) {
            if (!crash.path(field).isTextual()) {
                return CommandHandlerResult.refused(
                        Errno.EINVAL, "malformed crash metadata: missing '" + field + "' field");
            }
        }
        // Each health check parses all reports, and nested values take a hundred times the memory of their text.
        if (crash.valueStream().anyMatch(v -> v.isObject() || v.valueStream().anyMatch(JsonNode::isContainerNode))) {
            return CommandHandlerResult.refused(
                    Errno.EINVAL, "malformed crash metadata: a field is neither a value nor a list of values");
        }
        if (keys.latest(KEYS + text(crash, ID)) != null) { // Several daemons of a host may post the same report.
            return CommandHandlerResult.committed("");
        }
        if (!makeRoom()) {
            return CommandHandlerResult.refused(
                    Errno.ENOSPC, "too many crash reports; remove some with 'ceph crash prune'");
        }
        crash.put("stack_sig", signature(crash));
        keys.put(KEYS + text(crash, ID), Bytes.of(crash.toString()));
        return CommandHandlerResult.committed("");
    }

    /**
     * Returns whether another report may be stored. At the limit, removes the oldest reports of daemons that have many,
     * so that a daemon that crashes at every start does not hide the crashes of others.
     */
    private boolean makeRoom() {
        Map<String, Integer> sizes = new TreeMap<>();
        keys.scan(KEYS, (key, value) -> sizes.put(key, key.length() + value.size()));
        long excess = sizes.values().stream().mapToLong(Integer::longValue).sum() - ALL_BYTES_MAX;
        if (excess <= 0) {
            return true;
        }
        Map<String, ObjectNode> all = all();
        Map<String, Integer> counts = new TreeMap<>();
        all.values().forEach(crash -> counts.merge(text(crash, "entity_name"), 1, Integer::sum));
        List<String> removed = new ArrayList<>();
        for (Map.Entry<String, ObjectNode> crash : all.entrySet()) { // Ids begin with the time.
            String daemon = text(crash.getValue(), "entity_name");
            if (excess > 0 && !daemon.isEmpty() && counts.merge(daemon, -1, Integer::sum) >= KEPT_PER_DAEMON) {
                removed.add(KEYS + crash.getKey());
                excess -= sizes.getOrDefault(KEYS + crash.getKey(), 0);
            }
        }
        if (excess <= 0) {
            removed.forEach(keys::remove);
        }
        return excess <= 0;
    }

    /**
     * Returns a crash's {@code stack_sig}, a hash that is equal for crashes at the same place in the code. The hash
     * covers the function names in the backtrace and the failed assertion. It omits offsets, threads, times and line
     * numbers.
     */
    private static String signature(ObjectNode crash) {
        StringBuilder functions = new StringBuilder();
        for (JsonNode line : crash.path("backtrace")) {
            String text = line.asText();
            int space = text.lastIndexOf(' ');
            String bracketed = space < 0 ? text : text.substring(0, space);
            if (bracketed.length() > 2) {
                functions.append(bracketed.substring(1, bracketed.length() - 1).split("\\+", 2)[0]);
            }
        }
        String assertion = text(crash, "assert_msg");
        int end = assertion.lastIndexOf('\n');
        int condition = assertion.lastIndexOf(": ", end);
        int thread = assertion.lastIndexOf(" thread ", assertion.lastIndexOf(" time ", condition));
        if (thread >= 0) {
            functions.append(assertion, 0, thread).append(assertion, condition, end);
        }
        return Hmac.hash(functions.toString().getBytes(StandardCharsets.UTF_8));
    }

    private CommandHandlerResult remove(CommandInvocation call) {
        String id = id(call);
        if (!all().containsKey(id)) {
            return CommandHandlerResult.text("");
        }
        keys.remove(KEYS + id);
        return CommandHandlerResult.committed("");
    }

    private CommandHandlerResult archive(CommandInvocation call) {
        ObjectNode crash = all().get(id(call));
        if (crash == null) {
            return CommandHandlerResult.refused(Errno.EINVAL, "crash info: " + id(call) + " not found");
        }
        archive(id(call), crash);
        return CommandHandlerResult.committed("");
    }

    private void archive(String id, ObjectNode crash) {
        if (isNew(crash)) {
            crash.put("archived", ARCHIVED.format(clock.now()));
            keys.put(KEYS + id, Bytes.of(crash.toString()));
        }
    }

    /** Ends the health warning for the crashes of a daemon, such as {@code osd.3}. */
    public void archiveAllOf(String daemon) {
        all().forEach((id, crash) -> {
            if (crash.path("entity_name").asText().equals(daemon)) {
                archive(id, crash);
            }
        });
    }

    private CommandHandlerResult archiveAll(CommandInvocation call) {
        all().forEach(this::archive);
        return CommandHandlerResult.committed("");
    }

    private CommandHandlerResult prune(CommandInvocation call) {
        long days;
        try {
            days = Long.parseLong(text(call, "keep").strip());
        } catch (NumberFormatException e) {
            return CommandHandlerResult.refused(Errno.EINVAL, "keep argument must be integer");
        }
        olderThan(Duration.ofDays(days)).forEach(id -> keys.remove(KEYS + id));
        return CommandHandlerResult.committed("");
    }

    private Set<String> olderThan(Duration age) {
        Map<String, ObjectNode> older = all();
        older.values().removeIf(crash -> age(crash).compareTo(age) <= 0);
        return older.keySet();
    }

    private Duration age(ObjectNode crash) {
        return time(crash)
                .map(time -> Duration.between(time, clock.earliestNow()))
                .orElse(Duration.ZERO);
    }

    private static Optional<Instant> time(ObjectNode crash) {
        try {
            return Optional.of(Instant.parse(text(crash, "timestamp").replace("Z", "") + "Z"));
        } catch (DateTimeException e) {
            return Optional.empty();
        }
    }

    private CommandHandlerResult stat(CommandInvocation call) {
        StringBuilder out = new StringBuilder(all().size() + " crashes recorded");
        for (int days : new int[] {1, 3, 7}) {
            Set<String> older = olderThan(Duration.ofDays(days));
            if (!older.isEmpty()) {
                out.append("\n" + older.size() + " older than " + days + " days old:\n" + String.join("\n", older));
            }
        }
        return CommandHandlerResult.output(out.append('\n').toString());
    }

    private CommandHandlerResult report(CommandInvocation call) {
        long hours;
        try {
            hours = Long.parseLong(text(call, "hours").strip());
        } catch (NumberFormatException e) {
            return CommandHandlerResult.refused(Errno.EINVAL, "<hours> argument must be integer");
        }
        Map<String, Integer> counts = new TreeMap<>();
        all().values().stream()
                .filter(c -> age(c).compareTo(Duration.ofHours(hours)) <= 0)
                .forEach(c -> counts.merge(text(c, "process_name"), 1, Integer::sum));
        return CommandHandlerResult.text(
                Json.render(CommandOutputFormats.object(counts), "json").utf8());
    }

    /** Adds a health check for recent crashes that nobody has archived. */
    @Override
    public void check(Consumer<HealthCheck> add) {
        Duration recent = config.get(MGR_CRASH_WARN_RECENT_INTERVAL);
        List<String> detail = new ArrayList<>();
        all().values().stream()
                .filter(c -> isNew(c) && age(c).compareTo(recent) <= 0)
                .forEach(c -> detail.add(text(c, "entity_name") + " crashed on host " + text(c, "utsname_hostname")
                        + " at " + text(c, "timestamp")));
        HealthWarningFactory.ifAny(add, "RECENT_CRASH", detail.size() + " daemons have recently crashed", detail);
    }

    /** Removes crash reports that are older than the retention time, every ten minutes. */
    @Override
    public void tick() {
        if (!prunings.isDue(BETWEEN_PRUNINGS)) {
            return;
        }
        Duration kept = config.get(MGR_CRASH_RETAIN_INTERVAL);
        olderThan(kept).forEach(id -> keys.remove(KEYS + id));
    }
}
