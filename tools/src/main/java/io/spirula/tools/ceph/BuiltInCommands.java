package io.spirula.tools.ceph;

import io.spirula.common.command.CommandSpec;
import io.spirula.common.command.CommandTable;
import io.spirula.mgr.daemon.MgrDaemon;
import io.spirula.mon.daemon.MonDaemon;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.stream.Stream;

/**
 * The command descriptions that the {@code ceph} tool has built in, so that it can print help without a cluster. They
 * cover the commands of Spirula's monitors and the tool's own commands.
 */
final class BuiltInCommands {
    static final List<CommandSignature> ALL = signatures(Stream.concat(
            Stream.concat(MgrDaemon.specs(), MonDaemon.commands()),
            Stream.of(
                    local(
                            "daemon name=daemon name=command,n=N",
                            "run a command at the admin socket of a daemon on this host"),
                    local(
                            "daemonperf name=daemon name=seconds,type=CephInt,req=false name=count,type=CephInt,req=false",
                            "show the performance counters of a daemon on this host repeatedly"),
                    local("rbd who name=image_spec", "show the clients that hold or use an rbd image"),
                    local(
                            "rbd take-over name=image_spec name=yes_i_really_mean_it,type=CephBool,req=false",
                            "block the client that holds an rbd image, and free the image"))));

    private BuiltInCommands() {}

    private static CommandSpec local(String signature, String help) {
        return CommandSpec.parse(signature, help, "", "r", 0);
    }

    private static List<CommandSignature> signatures(Stream<CommandSpec> specs) {
        try {
            return CommandDescriptions.parse(
                    CommandTable.descriptions(specs.toList()).toReadOnlyArray());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
