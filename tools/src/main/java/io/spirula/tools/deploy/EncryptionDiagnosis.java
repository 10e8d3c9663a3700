package io.spirula.tools.deploy;

import com.fasterxml.jackson.databind.JsonNode;
import io.spirula.common.kms.EncryptionAtRest;
import io.spirula.common.types.Uuid;
import io.spirula.mgr.plan.ClusterState;
import io.spirula.mon.osd.OsdSecretStore;
import java.io.PrintStream;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Finds out what is encrypted at rest, and prints that for {@code spirula doctor}. */
record EncryptionDiagnosis(Deployment deployment) {
    private static final Pattern OWN_VOLUME =
            Pattern.compile("spirula-[a-z]+-(\\p{XDigit}{8}(-\\p{XDigit}{4}){4}\\p{XDigit}{8})");

    /** Prints the findings. Returns the exit code: 1 if an OSD runs on a disk whose key the monitors lack. */
    int print() {
        PrintStream out = deployment.out();
        Map<String, Map<String, String>> monitors = metadata("mon metadata", "name");
        Map<String, Map<String, String>> osds = metadata("osd metadata", "id");
        EncryptionAtRest.describe(monitors, osds).forEach(line -> out.println("encryption: " + line));
        if (monitors.values().stream().anyMatch(one -> one.containsKey(EncryptionAtRest.STORE_KEY))) {
            out.println("encryption: The keyrings of clients and of other daemons, as in /etc/ceph, are NOT encrypted");
        }
        gatewayLines().forEach(line -> out.println("encryption: " + line));
        int code = 0;
        for (JsonNode osd : deployment.osdEntries().filter(Deployment::isUp).toList()) {
            String id = osd.path("osd").asText();
            Matcher volume =
                    OWN_VOLUME.matcher(osds.getOrDefault(id, Map.of()).getOrDefault(EncryptionAtRest.VOLUMES, ""));
            while (volume.find()) {
                if (!hasKey(Uuid.parse(volume.group(1)))) {
                    out.println("DANGER: the monitors lack the key of " + volume.group() + ", so a reboot loses osd."
                            + id + ": see docs/operate/encrypted-disks.md");
                    code = 1;
                }
            }
        }
        return code;
    }

    private boolean hasKey(Uuid volume) {
        return deployment.values(OsdSecretStore.dmcrypt(volume)).containsKey("");
    }

    /** Returns whether an OSD is on a disk of {@code --dmcrypt}, even if the monitors have lost its key. */
    boolean isEncrypted(int osd, ClusterState state) {
        Map<String, String> entries = metadata("osd metadata", "id").getOrDefault(Integer.toString(osd), Map.of());
        return OWN_VOLUME
                        .matcher(entries.getOrDefault(EncryptionAtRest.VOLUMES, ""))
                        .find()
                || state.map().exists(osd) && hasKey(state.map().osd(osd).uuid());
    }

    /** Returns what the running gateways have reported. Gateways with different options differ in a line. */
    private List<String> gatewayLines() {
        return deployment
                .cluster()
                .run("service status")
                .path("rgw")
                .valueStream()
                .flatMap(gateway ->
                        gateway.path("status").path("encryption").asText().lines())
                .map(line -> line.replaceAll("\\p{Cc}", "?"))
                .distinct()
                .toList();
    }

    private Map<String, Map<String, String>> metadata(String command, String idField) {
        Map<String, Map<String, String>> all = new LinkedHashMap<>();
        for (JsonNode daemon : deployment.cluster().run(command)) {
            Map<String, String> entries = new TreeMap<>();
            daemon.forEachEntry((name, value) -> entries.put(name, value.asText()));
            all.put(daemon.path(idField).asText(), entries);
        }
        return all;
    }
}
