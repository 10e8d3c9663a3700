package io.spirula.common.device;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.spirula.common.command.CommandInvocation;
import io.spirula.common.json.Jackson;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The verdict on the output of {@code smartctl --json} for an ATA, NVMe or SCSI disk.
 *
 * @param reason the findings, or why there is no data; empty for a disk without findings
 * @param wear the used share of an SSD's rated endurance, which may exceed 1; null if the disk does not tell it
 * @param time when smartctl ran; null if it did not
 */
public record SmartReport(
        Health health,
        String reason,
        String model,
        String serial,
        @Nullable Double wear,
        @Nullable Instant time) {
    /** The maximum length of smartctl's output. With {@link #OPTIONS}, real disks need less than half of it. */
    public static final int CHARS_MAX = 32 * 1024;

    /** The options of smartctl. They only read, and leave a sleeping disk alone. read-smart.sh has the same. */
    public static final List<String> OPTIONS = List.of(
            "--json=c", "--nocheck=standby,3", "--info", "--health", "--attributes", "--log=error", "--log=devstat,7");

    /** smartctl's exit status for a sleeping disk, as chosen in {@link #OPTIONS}. */
    private static final int ASLEEP = 3;

    public static final String NOT_INSTALLED = "smartctl is not installed (package smartmontools)";
    public static final String VIRTUAL = "a virtual disk has no SMART data";

    /** Counters of errors that a disk has dealt with never fall, and sound disks collect a few over the years. */
    private static final long MANY_ERRORS = 100;

    private static final long WORN_PERCENT = 95;
    private static final long LAST_SECOND =
            Instant.parse("9999-01-01T00:00:00Z").getEpochSecond();
    private static final Pattern LEADING_NUMBER = Pattern.compile("\\d{1,18}");

    /** The meanings of the bits of NVMe's critical warning, from the lowest. */
    private static final List<String> NVME_WARNINGS = List.of(
            "its spare blocks are nearly used up",
            "its temperature is out of range",
            "its reliability is degraded",
            "it has become read-only",
            "its protection against power loss has failed",
            "its persistent memory is unreliable");

    private static final int NVME_TEMPERATURE = 1 << 1;

    /** The states of a disk, from the best to the worst. */
    public enum Health {
        GOOD,
        UNKNOWN,
        /** The disk passes its own assessment, but is damaged, worn or too hot. */
        WARNING,
        /** The disk fails its own assessment. */
        FAILING;

        public boolean needsAttention() {
            return this == WARNING || this == FAILING;
        }

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** Returns the health with its reason, in one line. */
    public String condition() {
        return health + (reason.isEmpty() ? "" : ": " + reason);
    }

    /** Returns whether a name such as {@code sda} is that of a kind of disk that smartctl can ask. */
    public static boolean isSupported(String dev) {
        return dev.matches("sd[a-z]+|nvme\\d+n\\d+");
    }

    /** Returns the JSON that stands in for smartctl's output if there is none. Ceph: block_device_get_metrics. */
    public static String error(String reason) {
        return JsonNodeFactory.instance.objectNode().put("error", reason).toString();
    }

    public static SmartReport unknown(String reason) {
        return new SmartReport(Health.UNKNOWN, reason, "", "", null, null);
    }

    /** Returns smartctl's output as a JSON object, or an {@link #error} if it is too long or malformed. */
    public static JsonNode tree(String json) {
        if (json.length() > CHARS_MAX) {
            return tree(error("smartctl printed more than " + CHARS_MAX / 1024 + " KiB"));
        }
        try {
            JsonNode root = Jackson.mapper().readTree(json);
            return root.isObject() ? root : tree(error("smartctl printed no report"));
        } catch (JsonProcessingException e) {
            return tree(error("smartctl printed no JSON; it needs version 7 or later"));
        }
    }

    /** Judges smartctl's output. Any text is accepted: what cannot be understood is {@link Health#UNKNOWN}. */
    public static SmartReport parse(String json) {
        JsonNode root = tree(json);
        Findings found = new Findings();
        ata(root, found);
        nvme(root, found);
        scsi(root, found);
        JsonNode used = percentUsed(root);
        if (used.asLong() >= WORN_PERCENT) {
            found.add(Health.WARNING, used.asLong() + "% of its rated endurance is used");
        }
        JsonNode passed = root.at("/smart_status/passed");
        boolean isOnlyHot = root.at("/smart_status/nvme/value").asLong() == NVME_TEMPERATURE;
        if (!passed.isBoolean() && !found.health.needsAttention()) {
            found.add(Health.UNKNOWN, whyNoStatus(root));
        } else if (passed.isBoolean() && !passed.asBoolean() && !isOnlyHot) {
            found.health = Health.FAILING;
            found.texts.addFirst("it fails its SMART self-assessment");
        }
        long seconds = root.at("/local_time/time_t").asLong();
        return new SmartReport(
                found.health,
                CommandInvocation.shown(String.join("; ", found.texts)),
                text(root.has("model_name") ? root.path("model_name") : root.path("scsi_model_name")),
                text(root.path("serial_number")),
                used.isNumber() ? used.asLong() / 100.0 : null,
                seconds > 0 && seconds < LAST_SECOND ? Instant.ofEpochSecond(seconds) : null);
    }

    private static final class Findings {
        final List<String> texts = new ArrayList<>();
        Health health = Health.GOOD;

        void add(Health severity, String text) {
            texts.add(text);
            health = severity.compareTo(health) > 0 ? severity : health;
        }

        void count(long errors, long limit, String what) {
            if (errors > 0) {
                add(errors >= limit ? Health.WARNING : Health.GOOD, errors + " " + what);
            }
        }
    }

    private static void ata(JsonNode root, Findings found) {
        for (JsonNode attribute : root.at("/ata_smart_attributes/table")) {
            String name = text(attribute.path("name"));
            if (attribute.path("when_failed").asText().equals("now")) {
                boolean predictsFailure = attribute.at("/flags/prefailure").asBoolean();
                found.add(predictsFailure ? Health.FAILING : Health.WARNING, name + " has reached its threshold");
            }
            // Some disks pack several numbers into the raw value. Its text begins with the count.
            Matcher raw = LEADING_NUMBER.matcher(attribute.at("/raw/string").asText());
            long count = raw.lookingAt() ? Long.parseLong(raw.group()) : 0;
            // An id means different things on different models. smartctl's name for it takes that into account.
            switch (name) {
                case "Reallocated_Sector_Ct" -> found.count(count, MANY_ERRORS, "reallocated sector(s)");
                case "Reported_Uncorrect" -> found.count(count, MANY_ERRORS, "uncorrected error(s)");
                case "Current_Pending_Sector" -> found.count(count, 1, "unreadable sector(s)");
                case "Offline_Uncorrectable" -> found.count(count, MANY_ERRORS, "sector(s) failed a scan");
                default -> {}
            }
        }
    }

    private static void nvme(JsonNode root, Findings found) {
        JsonNode log = root.path("nvme_smart_health_information_log");
        for (int bit = 0; bit < NVME_WARNINGS.size(); bit++) {
            if ((log.path("critical_warning").asLong() & 1L << bit) != 0) {
                found.add(1 << bit == NVME_TEMPERATURE ? Health.WARNING : Health.FAILING, NVME_WARNINGS.get(bit));
            }
        }
        found.count(log.path("media_errors").asLong(), MANY_ERRORS, "media error(s)");
    }

    private static void scsi(JsonNode root, Findings found) {
        found.count(root.path("scsi_grown_defect_list").asLong(), MANY_ERRORS, "reallocated sector(s)");
        for (String operation : List.of("read", "write", "verify")) {
            JsonNode errors = root.at("/scsi_error_counter_log/" + operation + "/total_uncorrected_errors");
            found.count(errors.asLong(), MANY_ERRORS, "uncorrected " + operation + " error(s)");
        }
    }

    private static JsonNode percentUsed(JsonNode root) {
        for (JsonNode page : root.at("/ata_device_statistics/pages")) {
            for (JsonNode entry : page.path("table")) {
                if (page.path("number").asInt() == 7 && entry.path("offset").asInt() == 8) {
                    return entry.path("value");
                }
            }
        }
        JsonNode nvme = root.at("/nvme_smart_health_information_log/percentage_used");
        return nvme.isNumber() ? nvme : root.path("scsi_percentage_used_endurance_indicator");
    }

    private static String whyNoStatus(JsonNode root) {
        if (root.has("error")) {
            return root.path("error").asText();
        }
        if (root.at("/smartctl/exit_status").asInt() == ASLEEP) {
            return "the disk is asleep, and is not woken for SMART";
        }
        for (JsonNode message : root.at("/smartctl/messages")) {
            if (message.path("severity").asText().equals("error")) {
                return message.path("string").asText();
            }
        }
        return "the disk reports no SMART status; it may be virtual, or behind a RAID controller";
    }

    private static String text(JsonNode value) {
        return CommandInvocation.shown(value.asText().strip());
    }
}
