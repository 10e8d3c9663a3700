package io.spirula.host;

import com.fasterxml.jackson.databind.JsonNode;
import io.spirula.common.config.CephConf;
import io.spirula.common.config.Config;
import io.spirula.common.config.ConfigException;
import io.spirula.common.kms.EncryptionAtRest;
import io.spirula.common.kms.SealedText;
import io.spirula.common.kms.SealingKey;
import io.spirula.common.kms.WrappingKey;
import io.spirula.host.disk.DiskSet;
import io.spirula.host.setup.NewCluster;
import java.security.SecureRandom;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The wrapping key of a server, which protects the keys on its disks. All its daemons get the same one. */
public final class HostSecrets {
    private final CephConf conf;
    private final Map<String, String> options;
    private final SealedText text;

    /**
     * Reads the key.
     *
     * @param option the value of {@code --wrapping-key}; null to use the environment or {@code conf}
     * @throws ConfigException if the key cannot be read
     */
    public HostSecrets(@Nullable String option, CephConf conf) {
        for (String section : conf.sectionNames()) {
            String own = conf.raw(section, "wrapping_key");
            // Hosts with separate daemons have it under [mon].
            if (!section.equals("global") && own != null && !own.equals(option)) {
                throw new ConfigException("a server has one wrapping_key: move it from [" + section + "] to [global]");
            }
        }
        if (option != null && option.isBlank()) { // A script has probably named a variable that is not set.
            throw new ConfigException("--wrapping-key must not be empty");
        }
        this.conf = conf;
        options = option == null ? Map.of() : Map.of("wrapping_key", option);
        text = new SealedText(
                WrappingKey.of(Config.of(NewCluster.MONITORS, conf).with(options)), new SecureRandom());
    }

    /** Returns the file with the daemons' options, among which may be those for Vault. */
    public CephConf conf() {
        return conf;
    }

    /** Returns the options that give the key to a daemon. */
    Map<String, String> options() {
        return options;
    }

    /** Returns the options with which the administrator's tools find the key. They are no secrets. */
    Map<String, String> optionsOfTools() {
        Map<String, String> found = new TreeMap<>();
        if (!text.wrapping().isNone()) {
            found.putAll(conf.section("global"));
            found.keySet().removeIf(name -> !name.startsWith("rgw_crypt_vault_"));
            found.put(
                    "wrapping_key",
                    WrappingKey.firstEntry(Config.of(NewCluster.MONITORS, conf).with(options), System.getenv()));
        }
        return found;
    }

    SealedText text() {
        return text;
    }

    /** Throws a {@link ConfigException} if a disk needs another key, or Vault fails. Changes no file. */
    void requireKey(DiskSet disks) throws InterruptedException {
        SealingKey.generate(text.wrapping(), text.random());
        disks.labels()
                .forEach((disk, label) -> text.open(label.membership().key().secret(), disk.toString()));
        disks.onEach(disks.labels().keySet(), disk -> {
            disk.requireMonitorKey(text.wrapping());
            return true;
        });
    }

    /**
     * Refuses to join with another key than the cluster's. Without one, this machine's disks would expose all of the
     * cluster's keys. With another, its gateway could not share the key ring of the other servers.
     *
     * @param monitors the answer of {@code mon metadata}
     * @param isOfServers whether servers have created the cluster, so that its gateways have the monitors' key
     */
    void requireSameAs(JsonNode monitors, boolean isOfServers) {
        List<String> theirs = monitors.findValuesAsText(EncryptionAtRest.STORE_KEY);
        SealingKey own = SealingKey.generate(text.wrapping(), text.random());
        boolean fits = own.isNone() ? theirs.isEmpty() : !isOfServers || theirs.contains(own.toString());
        if (!fits) {
            throw new ConfigException("the cluster's wrapping key is " + (theirs.isEmpty() ? "none" : theirs.getFirst())
                    + ", and this server's is " + own + ": give all servers the same --wrapping-key");
        }
    }
}
