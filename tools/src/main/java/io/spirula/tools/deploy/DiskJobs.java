package io.spirula.tools.deploy;

import io.spirula.common.types.Errno;
import io.spirula.common.types.Uuid;
import io.spirula.host.ReplacementRequest;
import io.spirula.host.disk.DiskContents;
import io.spirula.host.disk.DiskDirectory;
import io.spirula.host.disk.DiskLabel;
import io.spirula.mgr.plan.ClusterState;
import io.spirula.mgr.plan.DiskOrder;
import io.spirula.mgr.plan.DiskRemoval;
import io.spirula.mgr.plan.KnownDisk;
import io.spirula.mgr.plan.Overview;
import java.nio.file.Files;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The jobs for disks. */
record DiskJobs(Deployment deployment) {
    private static final Duration PREPARATION = Duration.ofHours(2);

    /** The options that choose an OSD's layout. Their names are those of ceph-volume. */
    static final class LayoutOptions {
        @Option(names = "--raw", description = "Store the data on the disk without a file system. Needs --block.db.")
        boolean isRaw;

        @Option(names = "--dmcrypt", description = "Encrypt the disks with LUKS2. The monitors keep the keys.")
        boolean isEncrypted;

        @Option(
                names = {"--block.db", "--db-devices"},
                paramLabel = "DEVICE|DIR",
                description = "A faster disk or a directory for the journal and the database. OSDs can share it.")
        String database = "";

        /** Throws a {@link DeployException} if no host could use these places. */
        void check(List<String> paths) {
            DiskOrder.mistake(paths, database, isRaw).ifPresent(mistake -> {
                throw new DeployException(mistake);
            });
        }

        private Map<String, Object> with(String host, List<String> paths) {
            check(paths);
            return new TreeMap<>(
                    Map.of("hostname", host, "paths", paths, "db", database, "raw", isRaw, "dmcrypt", isEncrypted));
        }
    }

    void add(String host, List<String> paths, LayoutOptions layout) {
        awaitStart(host, order(host, layout.with(host, paths)));
        remindOfBackup(layout);
    }

    void activate(String host, List<String> paths) {
        new LayoutOptions().check(paths);
        awaitStart(
                host,
                order(
                        host,
                        paths.isEmpty()
                                ? Map.of("hostname", host, "activate", true)
                                : Map.of("hostname", host, "activate", true, "paths", paths)));
    }

    /** Sends an order to a host's server, prints the outcome, and returns the OSDs on the disks. */
    private List<Integer> order(String host, Map<String, Object> arguments) {
        Map<String, Object> all = new TreeMap<>(arguments);
        all.put("check_only", deployment.isDryRun());
        int id = deployment.ask("orch device add", all).asInt();
        List<DiskOrder.Outcome> outcomes = new ArrayList<>();
        new Deployment(deployment.cluster(), deployment.out(), false)
                .await("the server of " + host + " has answered", PREPARATION, () -> {
                    deployment.host(host).record().orders().stream()
                            .filter(order -> order.id() == id)
                            .flatMap(order -> Stream.ofNullable(order.outcome()))
                            .forEach(outcomes::add);
                    return outcomes.isEmpty() ? "it is preparing the disks" : null;
                });
        DiskOrder.Outcome outcome = outcomes.getFirst();
        outcome.lines().forEach(line -> deployment.out().println(host + ": " + line));
        if (!outcome.failure().isEmpty()) {
            throw new DeployException(host + ": " + outcome.failure());
        }
        return outcome.osds();
    }

    private void awaitStart(String host, List<Integer> osds) {
        for (int osd : osds) {
            deployment.await("osd." + osd + " is up", Deployment.START, () -> {
                Overview.Host now = deployment.host(host);
                return now.running().contains("osd." + osd) ? null : HostJobs.problemOf(now, "osd." + osd);
            });
        }
    }

    private void remindOfBackup(LayoutOptions layout) {
        if (layout.isEncrypted) {
            deployment.out().println("Only the monitors have the keys: run 'ceph-monstore-tool FILE backup' now.");
        }
    }

    /** @param endsEncryption whether an encrypted OSD may get a plain disk */
    void replace(int osd, String path, LayoutOptions layout, boolean endsEncryption) {
        layout.check(List.of(path));
        try {
            replace(deployment.state(), osd, path, layout, endsEncryption);
        } catch (DeployException e) {
            if (e.errno != Errno.ENOENT || !wasReplaced(deployment.state(), osd, path)) {
                throw e;
            }
            deployment.out().println(path + " has replaced osd." + osd + " already");
        }
    }

    private void replace(ClusterState state, int osd, String path, LayoutOptions layout, boolean endsEncryption) {
        if (!endsEncryption && !layout.isEncrypted && new EncryptionDiagnosis(deployment).isEncrypted(osd, state)) {
            throw new DeployException("osd." + osd + " is encrypted: give --dmcrypt, or --no-dmcrypt for a plain disk");
        }
        String host = state.disk(osd).map(KnownDisk::host).orElseGet(() -> state.hostOf(osd));
        Map<String, Object> arguments = layout.with(host, List.of(path));
        arguments.put("replaces", osd);
        order(host, arguments).forEach(added -> follow(state, host, osd, added));
        remindOfBackup(layout);
    }

    private static boolean wasReplaced(ClusterState state, int osd, String path) {
        return state.hosts().values().stream()
                .flatMap(host -> host.orders().stream())
                .filter(order -> order.replaces() == osd && order.paths().equals(List.of(path)))
                .anyMatch(order ->
                        order.outcome() != null && !order.outcome().osds().isEmpty());
    }

    /** Follows the replacement of an OSD, from the start of the one on the new disk. */
    private void follow(ClusterState before, String host, int old, int added) {
        awaitStart(host, List.of(added));
        if (added == old) {
            deployment.await(
                    "osd." + old + " has the weight of its new disk",
                    Deployment.START,
                    () -> deployment.overview().resizes().contains(old) ? "it has not reported its size" : null);
            deployment
                    .out()
                    .println(
                            "osd." + old
                                    + " is being refilled: 'ceph -s' shows the progress. If the old disk is another one,"
                                    + " it keeps its store, which may have the keys of S3 users: erase it when all PGs are active+clean.");
        } else if (before.map().exists(old)) {
            deployment.out().println("osd." + added + " takes the place of osd." + old);
            awaitRemoval(before, old);
        }
    }

    /**
     * Follows a directory that its server has taken in place of a missing or working disk.
     *
     * @param osd the OSD to replace; null for the one that was in that directory
     */
    void replace(DiskDirectory disk, @Nullable Integer osd) {
        if (deployment.isDryRun()) {
            preview(disk, osd);
            return;
        }
        deployment.await(
                disk + " has an OSD",
                Deployment.START,
                () -> Files.exists(disk.conf()) ? null : "its server has not started one");
        if (!(disk.examine() instanceof DiskContents.Labeled(DiskLabel label))) {
            throw new DeployException(disk + " is no disk of the cluster");
        }
        deployment.out().println(disk + " is osd." + label.osd() + " now");
        ClusterState state = deployment.state();
        String host = label.membership().host();
        // The server may have added the disk at its start, as a further one.
        if (osd != null && osd != label.osd() && state.map().exists(osd)) {
            if (state.disk(osd).filter(old -> old.host().equals(host)).isEmpty()) {
                throw new DeployException("osd." + osd + " is no disk of this machine");
            }
            if (state.removal(osd).isEmpty() && DiskRemoval.hasReplaced(state, label.uuid())) {
                deployment.out().println(disk + " has replaced a former OSD already");
                return;
            }
            deployment.order("orch osd replace", "id", osd, "uuid", label.uuid());
        }
        follow(state, host, Objects.requireNonNullElse(osd, label.osd()), label.osd());
    }

    private void preview(DiskDirectory disk, @Nullable Integer osd) {
        ReplacementRequest.requireEmpty(disk);
        ClusterState state = deployment.state();
        int old = state.disks().stream()
                .filter(one -> osd == null
                        ? one.path().equals(disk.toString()) && !state.map().isUp(one.osd())
                        : one.osd() == osd)
                .map(KnownDisk::osd)
                .findFirst()
                .orElseThrow(() -> new DeployException(
                        osd == null
                                ? "no missing disk was in " + disk + ": name the OSD with --osd"
                                : "osd." + osd + " is no disk of a server"));
        boolean isFilledFirst = deployment
                .order("orch osd replace", "id", old, "uuid", Uuid.random(new SecureRandom()))
                .equals("-1");
        deployment
                .out()
                .println(
                        isFilledFirst
                                ? "would add an OSD on " + disk + ", fill it, and then remove osd." + old
                                : "would give up the disk of osd." + old + ", and refill " + disk);
    }

    /** Moves an OSD's data to the other OSDs, removes it from the cluster, and releases its disk. */
    void remove(int osd) {
        ClusterState before = deployment.state();
        if (!before.map().exists(osd)) {
            deployment.out().println("the cluster has no osd." + osd);
            return;
        }
        deployment.tell(deployment.order("orch osd rm", "osd_id", List.of(Integer.toString(osd))));
        awaitRemoval(before, osd);
    }

    private void awaitRemoval(ClusterState before, int osd) {
        deployment.await(
                "osd." + osd + " is removed",
                Deployment.DRAIN,
                () -> deployment.overview().removals().get(osd));
        if (deployment.isDryRun()) {
            return;
        }
        Optional<KnownDisk> disk = before.disk(osd);
        Uuid uuid = disk.map(KnownDisk::uuid).orElse(before.map().osd(osd).uuid());
        if (deployment.state().hasOsd(osd, uuid)) {
            throw new DeployException("the removal of osd." + osd + " has been cancelled");
        }
        boolean isErased = deployment.overview().hosts().stream()
                .anyMatch(
                        host -> host.report() != null && host.report().erased().contains(uuid.toString()));
        deployment
                .out()
                .println("osd." + osd + " is removed. "
                        + (isErased
                                ? "Its keys and its store are deleted."
                                : "Its disk may still have data and keys: erase it.")
                        + disk.map(old -> old.isAttached()
                                        ? " To use the disk again, run 'wipefs --all DEVICE' on " + old.host()
                                                + ", or empty its directory."
                                        : " Take " + old.path() + " out of the server's command on " + old.host()
                                                + ", and unmount it.")
                                .orElse(""));
    }
}
