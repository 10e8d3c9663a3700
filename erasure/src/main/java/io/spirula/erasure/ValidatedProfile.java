package io.spirula.erasure;

import java.util.Collections;
import java.util.Map;
import java.util.NavigableMap;

/**
 * An erasure code profile that its plugin has validated, with the resulting code.
 *
 * @param settings the given settings, completed with the plugin's defaults as Ceph stores them
 * @param code the code that the profile describes
 */
public record ValidatedProfile(NavigableMap<String, String> settings, ErasureCode code) {
    private static final String DEVICES_PER_DOMAIN = "crush-osds-per-failure-domain";
    private static final String DOMAINS = "crush-num-failure-domains";
    private static final int EIO = 5;

    /**
     * Validates an erasure code profile and fills in the plugin's defaults.
     *
     * @throws InvalidProfileException if the plugin does not exist or refuses a setting
     */
    public static ValidatedProfile of(Map<String, String> given) {
        ProfileParser profile = new ProfileParser(given);
        if (given.containsKey(DEVICES_PER_DOMAIN) || given.containsKey(DOMAINS)) {
            // Pacific stores neither of them, newer releases always both.
            profile.number(DEVICES_PER_DOMAIN, 0);
            profile.number(DOMAINS, 0);
        }
        String plugin = given.getOrDefault("plugin", "");
        ErasureCode code = switch (plugin) {
            case "jerasure" -> JerasurePlugin.create(profile);
            case "isa" -> IsaPlugin.create(profile);
            case "shec" -> ShecPlugin.create(profile);
            case "clay" -> ClayPlugin.create(profile);
            case "lrc" -> LrcPlugin.create(profile);
            default -> throw new InvalidProfileException(EIO, "there is no erasure code plugin '" + plugin + "'");
        };
        return new ValidatedProfile(Collections.unmodifiableNavigableMap(profile.values()), code);
    }
}
