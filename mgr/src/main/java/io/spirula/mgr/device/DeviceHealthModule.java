package io.spirula.mgr.device;

import static io.spirula.common.config.MgrConf.MGR_DEVICEHEALTH_ENABLE_MONITORING;

import io.spirula.common.config.Config;
import io.spirula.common.maps.HealthCheck;
import io.spirula.mgr.module.ManagerModule;
import java.util.List;
import java.util.function.Consumer;

/**
 * Raises a health check for the disks that are failing or damaged according to their SMART data. Unlike Ceph's module
 * devicehealth, it predicts nothing, and never marks an OSD out.
 */
public record DeviceHealthModule(DeviceInventory inventory, Config config) implements ManagerModule {
    @Override
    public void check(Consumer<HealthCheck> checks) {
        if (!config.get(MGR_DEVICEHEALTH_ENABLE_MONITORING)
                || !inventory.reports().anyNeedsAttention()) {
            return;
        }
        List<String> details = inventory.list().stream()
                .filter(device -> device.smart().health().needsAttention())
                .map(device -> "%s on %s (%s, serial number %s): %s"
                        .formatted(
                                String.join(", ", device.daemons()),
                                device.places(),
                                device.model(),
                                device.serial(),
                                device.smart().reason()))
                .toList();
        if (!details.isEmpty()) {
            String summary = details.size() + " device(s) are failing, damaged or worn";
            checks.accept(new HealthCheck("DEVICE_HEALTH", HealthCheck.WARN, summary, details.size(), details));
        }
    }
}
