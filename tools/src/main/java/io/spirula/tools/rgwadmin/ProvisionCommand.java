package io.spirula.tools.rgwadmin;

import io.spirula.common.config.ConfigException;
import io.spirula.common.env.Futures;
import io.spirula.common.env.TextFile;
import io.spirula.rgw.admin.AdminParameters;
import io.spirula.rgw.daemon.LocalSecrets;
import io.spirula.rgw.provision.Declared;
import io.spirula.rgw.provision.DeclaredSecrets;
import io.spirula.rgw.provision.FileIdentity;
import io.spirula.rgw.provision.PlanReport;
import io.spirula.rgw.provision.ProvisionFile;
import io.spirula.rgw.provision.Provisioner;
import io.spirula.rgw.provision.SecretSource;
import io.spirula.tools.CommandFailed;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The command {@code provision}, which applies a file of users, policies and buckets. Ceph has no such command. */
final class ProvisionCommand {
    static final String NAME = "provision";

    /** The variable that tells a gateway's {@link CommandServer} the name of the file on the standard input. */
    private static final String SOURCE = "provision=source";

    /** The variable with the file's {@linkplain FileIdentity#pathOf path}, which depends on the caller's directory. */
    private static final String PATH = "provision=path";

    /** The file's text, and the variables that hold its name and all its secrets. */
    record Input(String text, Map<String, String> variables) {}

    private ProvisionCommand() {}

    /** Reads the file and its secrets. The caller of the command does so, because a gateway may not see them. */
    static Input read(AdminParameters parameters, Map<String, String> environment, AdminInvocation.StandardInput in) {
        String file = parameters.text("infile");
        String source = file.isEmpty() ? "stdin" : file;
        String text = text(file, in);
        LocalSecrets secrets = LocalSecrets.beside(Path.of(source), environment);
        Map<String, String> variables = new HashMap<>(Map.of(SOURCE, source, PATH, FileIdentity.pathOf(file)));
        ProvisionFile.parse(
                source,
                text,
                (kind, name) -> variables.computeIfAbsent(variable(kind, name), _ -> secrets.read(kind, name)));
        return new Input(text, variables);
    }

    private static String text(String file, AdminInvocation.StandardInput in) {
        try {
            return file.isEmpty()
                    ? TextFile.read("stdin", in.open(), ProvisionFile.BYTES_MAX)
                    : TextFile.read(Path.of(file), ProvisionFile.BYTES_MAX);
        } catch (IOException e) {
            throw new ConfigException(String.valueOf(e.getMessage()), e);
        }
    }

    /** Returns a name that no variable of a real environment can have. */
    private static String variable(SecretSource.Kind kind, String name) {
        return kind + "=" + name;
    }

    static void run(AdminInvocation session) {
        Input input = session.environment().containsKey(SOURCE)
                ? new Input(text("", session.in()), session.environment())
                : read(session.parameters(), session.environment(), session.in());
        List<Declared> declared = ProvisionFile.parse(
                input.variables.getOrDefault(SOURCE, ""),
                input.text,
                (kind, name) -> input.variables.getOrDefault(variable(kind, name), ""));
        Futures.await(new DeclaredSecrets(declared, false)
                .requireSafeOrStored(session.metadata().users()));
        String path = input.variables.getOrDefault(PATH, FileIdentity.pathOf(""));
        apply(session, declared, new FileIdentity(path, session.isForced()));
    }

    /**
     * Applies declarations, or only plans them with {@code --dry-run}, and prints the changes.
     *
     * @param file null if they come from no provisioning file
     */
    static void apply(AdminInvocation session, List<Declared> declared, @Nullable FileIdentity file) {
        if (!session.membership().isMaster()) {
            throw CommandFailed.invalid("ERROR: users and buckets come from the master zone: provision them there");
        }
        Provisioner provisioner = new Provisioner(
                session.metadata(),
                session.storage().pools(),
                session.keys(),
                session.ids(),
                session.users().defaults(),
                declared,
                file,
                null);
        List<PlanReport> reports = new ArrayList<>();
        boolean isDryRun = session.parameters().isOn("dry-run");
        try {
            if (isDryRun) {
                reports.addAll(Futures.await(provisioner.plan()));
            } else {
                Futures.await(provisioner.apply(reports::add));
            }
        } finally { // After a failure of the store, the output says how far the command has come.
            reports.forEach(report -> report.lines().forEach(session.out()::println));
        }
        int changes = reports.stream().mapToInt(PlanReport::changes).sum();
        String count = changes == 1 ? "1 change" : changes + " changes";
        session.out()
                .println(
                        changes == 0
                                ? "nothing to change"
                                : isDryRun ? "dry run: would make " + count : "made " + count);
    }
}
