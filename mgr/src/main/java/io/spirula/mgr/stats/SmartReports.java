package io.spirula.mgr.stats;

import io.spirula.common.device.SmartReport;
import java.util.HashMap;
import java.util.Map;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/** The latest SMART data that each OSD has reported. It stays while the OSD is down: its disk may be the cause. */
public final class SmartReports {
    private static final int DISKS_PER_OSD_MAX = 64;
    private static final int NAME_CHARS_MAX = 512;

    /** The output of smartctl, and the verdict on it. */
    public record Sample(String json, SmartReport report) {}

    private final Map<Integer, Map<String, Sample>> byOsd = new HashMap<>();

    /** Replaces an OSD's data. A key is a disk's id, or the kernel's name for a disk without one. */
    public void apply(int osd, Map<String, String> outputs) {
        Map<String, Sample> samples = new HashMap<>();
        outputs.forEach((disk, json) -> {
            if (samples.size() < DISKS_PER_OSD_MAX && disk.length() <= NAME_CHARS_MAX) {
                String kept = json.substring(0, Math.min(json.length(), SmartReport.CHARS_MAX + 1));
                samples.put(disk, new Sample(kept, SmartReport.parse(kept)));
            }
        });
        byOsd.put(osd, samples);
    }

    public @Nullable Sample of(int osd, String disk) {
        return byOsd.getOrDefault(osd, Map.of()).get(disk);
    }

    public boolean anyNeedsAttention() {
        return byOsd.values().stream()
                .flatMap(samples -> samples.values().stream())
                .anyMatch(sample -> sample.report.health().needsAttention());
    }

    public void retain(IntPredicate osds) {
        byOsd.keySet().removeIf(osd -> !osds.test(osd));
    }

    public void clear() {
        byOsd.clear();
    }
}
