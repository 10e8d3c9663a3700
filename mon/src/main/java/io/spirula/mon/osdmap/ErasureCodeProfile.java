package io.spirula.mon.osdmap;

import static io.spirula.common.command.CommandPreconditions.invalidIf;
import static io.spirula.common.command.CommandPreconditions.orInvalid;
import static io.spirula.common.command.CommandPreconditions.parsed;
import static io.spirula.common.config.MonConf.OSD_POOL_DEFAULT_ERASURE_CODE_PROFILE;

import io.spirula.common.command.CommandException;
import io.spirula.common.command.CommandOutputFormats;
import io.spirula.common.config.Config;
import io.spirula.common.maps.OsdMap;
import io.spirula.common.types.Errno;
import io.spirula.common.value.Sizes;
import io.spirula.crush.CrushEditException;
import io.spirula.crush.CrushEditor;
import io.spirula.crush.Rule;
import io.spirula.crush.RuleStep;
import io.spirula.crush.SimpleRuleParameters;
import io.spirula.erasure.ErasureCode;
import io.spirula.erasure.InvalidProfileException;
import io.spirula.erasure.LrcCrushStep;
import io.spirula.erasure.ValidatedProfile;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * A complete and valid profile of an erasure code, as the monitors store it. Source: OSDMonitor::normalize_profile.
 *
 * @param values the settings, as {@code osd erasure-code-profile get} shows them
 */
public record ErasureCodeProfile(NavigableMap<String, String> values, ErasureCode code) {
    /** The name of the profile that pools and rules get if none is named. */
    public static final String DEFAULT = "default";

    /**
     * Returns the settings in the option osd_pool_default_erasure_code_profile. They make up the profile
     * {@code default}, and other profiles with the same plugin start from them.
     */
    public static NavigableMap<String, String> defaults(Config config) {
        String option = config.get(OSD_POOL_DEFAULT_ERASURE_CODE_PROFILE);
        return settings(List.of(option.strip().split("[\\s,;]+", -1)));
    }

    /** Parses words of the form {@code key=value} or {@code key}. */
    public static NavigableMap<String, String> settings(List<String> words) {
        TreeMap<String, String> settings = new TreeMap<>();
        for (String word : words) {
            int equals = word.indexOf('=');
            if (!word.isEmpty()) {
                settings.put(
                        equals < 0 ? word : word.substring(0, equals), equals < 0 ? "" : word.substring(equals + 1));
            }
        }
        return settings;
    }

    /**
     * Returns the settings of the named erasure code profile, or an empty map if it does not exist. If the profile
     * {@code default} has been removed, returns the configured defaults.
     */
    public static NavigableMap<String, String> named(String name, OsdMap map, Config config) {
        return map.erasureCodeProfiles().getOrDefault(name, name.equals(DEFAULT) ? defaults(config) : new TreeMap<>());
    }

    /**
     * Completes an erasure code profile with its plugin's defaults.
     *
     * @throws CommandException if the plugin does not accept the profile
     */
    public static ErasureCodeProfile of(Map<String, String> given) {
        String plugin = orInvalid(
                given.get("plugin"),
                "cannot determine the erasure code plugin because there is no 'plugin' entry in the"
                        + " erasure_code_profile " + CommandOutputFormats.braced(given));
        Map<String, String> settings = new TreeMap<>(given);
        String mapping = plugin.equals("jerasure") ? settings.remove("mapping") : null;
        ValidatedProfile checked;
        try {
            checked = ValidatedProfile.of(settings);
        } catch (InvalidProfileException e) {
            throw new CommandException(e.errno(), status(plugin, e));
        }
        int chunks = checked.code().chunks();
        if (mapping != null && !mapping.isEmpty()) {
            // Ceph initializes the plugin twice, and then finds each chunk twice in a mapping of the right length.
            int mapped = mapping.length() == chunks ? 2 * chunks : mapping.length();
            throw new CommandException(
                    Errno.EINVAL,
                    "mapping " + mapping + " maps " + mapped + " chunks instead of the expected " + chunks
                            + " and will be ignored");
        }
        TreeMap<String, String> values = new TreeMap<>(checked.settings());
        orDefault(values, "crush-root", "default");
        orDefault(values, "crush-failure-domain", "host");
        values.putIfAbsent("crush-device-class", "");
        if (mapping != null) {
            values.put("mapping", mapping);
        }
        ErasureCodeProfile profile = new ErasureCodeProfile(values, checked.code());
        profile.checkStripeUnit();
        return profile;
    }

    /**
     * Returns the status text for an invalid erasure code profile. Like Ceph, uses only the first line of the plugin's
     * error message.
     */
    private static String status(String plugin, InvalidProfileException e) {
        // Ceph's shec plugin writes its reasons to the log only.
        boolean logged = plugin.equals("shec") && e.errno() == Errno.EINVAL;
        return logged
                ? "(22) Invalid argument"
                : String.valueOf(e.getMessage()).lines().findFirst().orElse("");
    }

    private static void orDefault(TreeMap<String, String> values, String key, String fallback) {
        values.merge(key, fallback, (old, f) -> old.isEmpty() ? f : old);
    }

    /** Checks that the code can process the stripe unit without padding. */
    private void checkStripeUnit() {
        int unit = (int) stripeUnit();
        int padded = code.chunkSize(unit * code.dataChunks());
        invalidIf(
                padded != unit,
                "stripe_unit " + unit + " does not match ec profile alignment. Would be padded to " + padded);
    }

    /** Returns whether the code or its CRUSH rule depends on a setting. */
    public boolean uses(String key) {
        String ofRule = "|crush-(failure-domain|num-failure-domains|osds-per-failure-domain)";
        boolean isSimple = !values.containsKey("crush-steps")
                && !values.getOrDefault("l", "-1").equals("-1");
        String ofPlugin = switch (values.getOrDefault("plugin", "")) {
            case "jerasure" -> "technique|w|packetsize|jerasure-per-chunk-alignment" + ofRule;
            case "shec" -> "technique|c|w" + ofRule;
            case "clay" -> "technique|d|scalar_mds" + ofRule;
            case "lrc" -> "l|layers|mapping|crush-steps" + (isSimple ? "|crush-(failure-domain|locality)" : "");
            default -> "technique" + ofRule;
        };
        return key.matches("plugin|k|m|stripe_unit|crush-root|crush-device-class|" + ofPlugin);
    }

    /** Returns the size in bytes of the part of an object that is stored in one chunk, or 0 if it is not set. */
    public long stripeUnit() {
        return parsed("stripe_unit", values.getOrDefault("stripe_unit", "0"), Sizes::bytes);
    }

    /** Adds a CRUSH rule for the chunks of this code. */
    public int addRule(CrushEditor editor, String name) {
        String root = values.getOrDefault("crush-root", "default");
        String domain = values.getOrDefault("crush-failure-domain", "host");
        String deviceClass = values.getOrDefault("crush-device-class", "");
        if (values.getOrDefault("plugin", "").equals("lrc")) {
            return addLayeredRule(editor, name, root, deviceClass);
        }
        int domains = Math.max(0, number("crush-num-failure-domains"));
        int devicesPerDomain = Math.max(1, number("crush-osds-per-failure-domain"));
        checkSpread(domains, devicesPerDomain, editor.typeId(domain) == 0);
        SimpleRuleParameters rule = new SimpleRuleParameters(
                name, root, domain, deviceClass, "indep", Rule.ERASURE, domains, devicesPerDomain);
        int number = editor.addSimpleRule(rule);
        editor.setRuleMaxSize(number, code.chunks());
        return number;
    }

    /**
     * Checks that the profile's {@code crush-num-failure-domains} and {@code crush-osds-per-failure-domain} allow all
     * chunks to be placed. Upstream Ceph checks only that the number of failure domains is given, so it can create
     * pools whose PGs stay undersized.
     */
    private void checkSpread(int domains, int devicesPerDomain, boolean isDevice) {
        invalidIf(
                devicesPerDomain > 1 && domains == 0,
                "crush-num-failure-domains " + domains + " must be >= 1 if crush-osds-per-failure-domain specified");
        invalidIf(
                devicesPerDomain > 1 && isDevice,
                "crush-osds-per-failure-domain " + devicesPerDomain
                        + " needs a crush-failure-domain that has several OSDs");
        invalidIf(
                domains > 0 && (long) domains * devicesPerDomain < code.chunks(),
                domains + " failure domains with " + devicesPerDomain + " OSD(s) each are too few for " + code.chunks()
                        + " chunks");
    }

    private int number(String setting) {
        return Integer.parseInt(values.getOrDefault(setting, "0").strip());
    }

    private int addLayeredRule(CrushEditor editor, String name, String root, String deviceClass) {
        Integer start = editor.itemId(deviceClass.isEmpty() ? root : root + "~" + deviceClass);
        if (start == null) {
            throw new CrushEditException(CrushEditException.Errno.ENOENT, "root item " + root + " does not exist");
        }
        int free = 0;
        while (editor.rule(free) != null || editor.rulesetExists(free)) {
            free++;
        }
        List<RuleStep> steps = new ArrayList<>();
        steps.add(RuleStep.set(RuleStep.SET_CHOOSELEAF_TRIES, 5));
        steps.add(RuleStep.set(RuleStep.SET_CHOOSE_TRIES, 100));
        steps.add(RuleStep.take(start));
        for (LrcCrushStep step : layeredSteps()) {
            int operation = step.leaves() ? RuleStep.CHOOSELEAF_INDEP : RuleStep.CHOOSE_INDEP;
            steps.add(RuleStep.choose(operation, step.count(), type(editor, step.type())));
        }
        steps.add(RuleStep.emit());
        return editor.addRule(free, name, new Rule(free, Rule.ERASURE, 3, code.chunks(), steps));
    }

    private List<LrcCrushStep> layeredSteps() {
        String steps = values.get("crush-steps");
        if (steps != null) {
            return LrcCrushStep.parse(steps);
        }
        int local = Integer.parseInt(values.getOrDefault("l", "-1"));
        if (local < 0) {
            // Ceph ignores crush-failure-domain if the profile has layers.
            return List.of(new LrcCrushStep(true, "host", 0));
        }
        String domain = values.getOrDefault("crush-failure-domain", "host");
        String locality = values.getOrDefault("crush-locality", "");
        return locality.isEmpty()
                ? List.of(new LrcCrushStep(true, domain, 0))
                : List.of(
                        new LrcCrushStep(false, locality, code.chunks() / (local + 1)),
                        new LrcCrushStep(true, domain, local + 1));
    }

    private static int type(CrushEditor editor, String name) {
        int type = editor.typeId(name);
        if (type < 0) {
            throw new CrushEditException(CrushEditException.Errno.EINVAL, "unknown crush type " + name);
        }
        return type;
    }
}
