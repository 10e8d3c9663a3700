package io.spirula.tools.deploy;

import io.spirula.common.config.ConfigException;
import io.spirula.common.config.ConfigValueParser;
import io.spirula.common.maps.lookup.OsdIdParser;
import io.spirula.host.ReplacementRequest;
import io.spirula.host.disk.DiskContents;
import io.spirula.host.disk.DiskDirectory;
import io.spirula.host.disk.DiskLabel;
import io.spirula.host.disk.DiskSet;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParentCommand;

/** The subcommands of {@code spirula} that take a disk or a host out of service. */
final class ServiceSubcommands {
    private ServiceSubcommands() {}

    /** Returns the number in an argument such as {@code 3} or {@code osd.3}. */
    static int osdNumber(String argument) {
        if (!OsdIdParser.isOne(argument)) {
            throw new DeployException(argument + " is not the number of an OSD");
        }
        return OsdIdParser.parse(argument);
    }

    /** The parts that these subcommands share. */
    abstract static class Subcommand {
        @ParentCommand
        private @Nullable Spirula parent;

        @Mixin
        ClusterOptions.ForChange options = new ClusterOptions.ForChange();

        Spirula spirula() {
            return Objects.requireNonNull(parent);
        }
    }

    /** The command {@code spirula remove-osd}. */
    @Command(
            name = "remove-osd",
            description = "Move an OSD's data away, then remove it and release its disk.",
            footer = "spirula remove-osd 3")
    static final class RemoveOsd extends Subcommand implements Runnable {
        @Parameters(paramLabel = "ID", description = "The OSD's number.")
        String id = "";

        @Override
        public void run() {
            int number = osdNumber(id);
            spirula().change(options, deployment -> new DiskJobs(deployment).remove(number));
        }
    }

    /** The command {@code spirula maintenance}. */
    @Command(
            name = "maintenance",
            description = "Stop a host's daemons for a while without moving its data, or start them again.",
            footer = "spirula maintenance enter host2")
    static final class HostMaintenance extends Subcommand implements Runnable {
        @Parameters(index = "0", paramLabel = "enter|exit", description = "Begin or end the maintenance.")
        String action = "";

        @Parameters(index = "1", paramLabel = "HOST", description = "The host's name in 'spirula status'.")
        String host = "";

        @Option(names = "--interrupt-clients", description = "Enter even if clients have to wait for the host.")
        boolean interruptsClients;

        @Option(names = "--offline", description = "Exit although the host does not return.")
        boolean isOffline;

        @Option(
                names = "--wait",
                paramLabel = "TIME",
                description = "How long to wait for the daemons (default: ${DEFAULT-VALUE}).")
        String wait = "10m";

        @Override
        public void run() {
            boolean enters = action.equals("enter");
            if (!enters && !action.equals("exit")) {
                throw new DeployException("maintenance needs 'enter' or 'exit', and then the host's name");
            }
            if (enters ? isOffline : interruptsClients) {
                throw new DeployException("--interrupt-clients is for 'enter', and --offline for 'exit'");
            }
            Duration patience = ConfigValueParser.span("--wait", wait);
            spirula().change(options, deployment -> {
                if (enters) {
                    new HostJobs(deployment).enterMaintenance(host, interruptsClients, patience);
                } else {
                    new HostJobs(deployment).exitMaintenance(host, isOffline, patience);
                }
            });
        }
    }

    /** The command {@code spirula replace-disk}. */
    @Command(
            name = "replace-disk",
            description = "Let a server fill an empty disk in place of a missing or working one.",
            footer = "spirula replace-disk /mnt/disk2")
    static final class ReplaceDisk extends Subcommand implements Callable<Integer> {
        @Parameters(paramLabel = "DIR", description = "The server's directory on which the new disk is mounted.")
        Path directory = Path.of("");

        @Option(
                names = "--osd",
                paramLabel = "ID",
                description = "The OSD to replace (default: the one that was in this directory).")
        @Nullable
        Integer osd;

        @Override
        public Integer call() throws InterruptedException {
            DiskDirectory disk = new DiskDirectory(directory);
            boolean isTaken = osd != null
                    && disk.examine() instanceof DiskContents.Labeled(DiskLabel label)
                    && label.osd() != osd;
            try {
                if (!isTaken
                        && !options.isDryRun
                        && !ReplacementRequest.submit(disk, osd == null ? ReplacementRequest.ANY : osd.toString())) {
                    System.out.println("No server has taken " + disk
                            + " yet. One does when it runs with this directory, and may write to it.");
                    return 0;
                }
            } catch (IOException e) {
                throw new ConfigException(DiskSet.describe(e), e);
            }
            options.conf = options.conf != null || options.isDryRun ? options.conf : disk.conf();
            spirula().change(options, deployment -> new DiskJobs(deployment).replace(disk, osd));
            return 0;
        }
    }
}
