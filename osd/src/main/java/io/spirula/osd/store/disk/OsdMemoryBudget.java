package io.spirula.osd.store.disk;

import static io.spirula.common.config.OsdConf.OSD_MEMORY_TARGET;

import io.spirula.common.config.Config;
import io.spirula.common.config.Option;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Divides an OSD's memory among its caches and its clients' requests. Without a target, the caches are sized as for the
 * minimum target. Ceph: osd_memory_target.
 *
 * <p>RocksDB's cache keeps the size with which it was opened, and an OSD opens its store before it gets the monitors'
 * configuration. So the OSD saves their value in its data directory for its next start.
 *
 * @param bytes the resident memory that the OSD may have; 0 if no target is set
 */
public record OsdMemoryBudget(long bytes) {
    private static final String OPTION = OSD_MEMORY_TARGET.name();

    private static final Logger LOG = LoggerFactory.getLogger(OsdMemoryBudget.class);

    /** The smallest osd_memory_target that Ceph accepts, in bytes. */
    private static final long MIN_BYTES = 896L << 20;

    public OsdMemoryBudget {
        bytes = bytes <= 0 ? 0 : Math.max(bytes, MIN_BYTES);
    }

    /** Returns osd_memory_target from the local configuration, or else the value saved in the OSD's data directory. */
    public static OsdMemoryBudget read(Config config, Path directory) {
        return new OsdMemoryBudget(config.ifSet(OSD_MEMORY_TARGET).orElse(noted(directory)));
    }

    private static long noted(Path directory) {
        try {
            return Long.parseLong(Files.readString(directory.resolve(OPTION)).strip());
        } catch (IOException | NumberFormatException e) {
            return 0; // The monitors send the value again.
        }
    }

    /**
     * Keeps the monitors' value of osd_memory_target saved in the OSD's data directory, for the next start. Must be
     * called before the monitors send their configuration.
     *
     * <p>Until then, the saved value is installed as the monitors' value. If the option was removed while the OSD was
     * down, their configuration then shows up as a change, and the saved value is cleared.
     */
    public static void follow(Config config, Path directory) {
        long noted = noted(directory);
        if (noted > 0) {
            config.setMonitors(Map.of(OPTION, Long.toString(Math.max(noted, MIN_BYTES))));
        }
        Option option = OSD_MEMORY_TARGET.option();
        config.observe(option, () -> {
            String value = config.sources(option).get(Config.Source.MON);
            note(value == null ? 0 : Long.parseUnsignedLong(option.normalized(value)), directory);
        });
    }

    private static void note(long bytes, Path directory) {
        try {
            if (bytes != noted(directory)) {
                Files.writeString(directory.resolve(OPTION), bytes + "\n");
                LOG.info("the monitors' change of {} takes effect at the next start", OPTION);
            }
        } catch (IOException e) {
            LOG.warn("cannot save {} in {}: {}", OPTION, directory, e.getMessage());
        }
    }

    private long spareBytes() {
        return Math.max(0, bytes - MIN_BYTES);
    }

    /** Returns the size of the cache for onodes, omaps and indexes in bytes. */
    public long cacheBytes() {
        return (64L << 20) + spareBytes() / 3;
    }

    /** Returns the size of the journal in bytes. The memtables hold up to three quarters of it. */
    public long journalBytes() {
        return (128L << 20) + Math.min(128L << 20, spareBytes() / 8);
    }

    /**
     * Returns the throttle limit in bytes for client requests in flight: {@code usual}, but at most an eighth of the
     * memory target.
     */
    public long requestBytes(long usual) {
        return bytes == 0 ? usual : Math.min(usual, bytes / 8);
    }
}
