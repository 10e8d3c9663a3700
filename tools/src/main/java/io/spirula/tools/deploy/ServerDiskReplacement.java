package io.spirula.tools.deploy;

import io.spirula.host.ReplacementRequest;
import io.spirula.host.disk.DiskContents;
import io.spirula.host.disk.DiskDirectory;
import io.spirula.host.disk.DiskLabel;
import io.spirula.host.plan.KnownDisk;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The steps of {@code spirula replace-disk} that need the cluster.
 *
 * @param disk the directory of the new disk
 * @param old the OSD to replace; null for the one that was in that directory
 */
record ServerDiskReplacement(
        Deployment deployment, DiskDirectory disk, @Nullable Integer old) {
    private static final Duration START = Duration.ofMinutes(2);

    /** Waits for the OSD on a disk that its server has taken. If that is a further OSD, removes the old one. */
    void complete() {
        deployment.await(disk + " has a running OSD", START, () -> {
            if (!Files.exists(disk.conf())) {
                return "its server has not started one";
            }
            return added().filter(one -> isUp(one) && !ReplacementRequest.awaitsWeight(deployment.cluster(), one.osd()))
                            .isPresent()
                    ? null
                    : "it is not up, or has not reported its size";
        });
        KnownDisk added = added().orElseThrow(() -> new DeployException(disk + " is no disk of the cluster"));
        if (old == null || old == added.osd()) {
            deployment
                    .out()
                    .println(disk + " is osd." + added.osd()
                            + " now, and is being refilled: 'ceph -s' shows the progress.");
            return;
        }
        String id = old.toString();
        if (deployment.osdEntry(id).isPresent() && !deployment.hostOf(id).equals(Optional.of(added.host()))) {
            throw new DeployException("osd." + id + " is no disk of this machine");
        }
        deployment.out().println(disk + " is osd." + added.osd() + ", and takes the place of osd." + id);
        new OsdCommands(deployment).awaitSize(added.osd());
        new OsdSuccessor(deployment, id).handOverTo(added.uuid().toString(), disk.toString());
    }

    /** Makes the server's checks for a disk that it has not taken yet, and prints the steps. */
    void preview() {
        KnownDisk former = deployment.serverDisks().stream()
                .filter(one -> old == null ? one.path().equals(disk.toString()) && !isUp(one) : one.osd() == old)
                .findFirst()
                .orElseThrow(() -> new DeployException(
                        old == null
                                ? "no missing disk was in " + disk + ": name the OSD with --osd"
                                : "osd." + old + " is no disk of a server"));
        if (isUp(former)) {
            deployment.step(former.host(), "add an OSD on " + disk + ", fill it, and then remove osd." + former.osd());
        } else {
            deployment.cluster().run("osd ok-to-replace", Map.of("ids", List.of(Integer.toString(former.osd()))));
            deployment.step(former.host(), "give up the disk of osd." + former.osd() + ", and refill " + disk);
        }
    }

    private Optional<KnownDisk> added() {
        return disk.examine() instanceof DiskContents.Labeled(DiskLabel label)
                ? deployment.serverDisks().stream()
                        .filter(one -> one.uuid().equals(label.uuid()))
                        .findFirst()
                : Optional.empty();
    }

    private boolean isUp(KnownDisk one) {
        return deployment
                .osdEntry(Integer.toString(one.osd()))
                .filter(Deployment::isUp)
                .isPresent();
    }
}
