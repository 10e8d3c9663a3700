package io.spirula.tools.rgwadmin;

import io.spirula.common.env.Futures;
import io.spirula.rgw.daemon.RootKey;
import io.spirula.rgw.imports.iam.IamExport;
import io.spirula.rgw.imports.iam.IamImport;
import io.spirula.rgw.imports.iam.ImportTarget;
import io.spirula.rgw.provision.Origin;
import io.spirula.rgw.storage.User;
import io.spirula.rgw.storage.UserSettingNames;
import io.spirula.tools.CommandFailed;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/** The command {@code iam import}, which reads the ZIP file of {@code mc admin cluster iam export}. */
final class IamImportCommand {
    static final String NAME = "iam import";

    private static final String ROOT_NAME = "MINIO_ROOT_USER";

    private IamImportCommand() {}

    /** Returns the variables that the command uses, with the contents of the files that they name. */
    static Map<String, String> variables(Map<String, String> environment) {
        String root = RootKey.value(environment, ROOT_NAME);
        return root == null ? Map.of() : Map.of(ROOT_NAME, root);
    }

    static void run(AdminInvocation session) {
        String file = session.required("infile");
        IamExport export = IamExport.read(Path.of(file));

        ImportTarget target = Futures.await(
                ImportTarget.read(session.metadata().users(), session.metadata().settings()));
        User root = target.users().get(User.FIRST);
        if (root == null || !root.settings().containsKey(UserSettingNames.LISTS_ALL_BUCKETS)) {
            throw CommandFailed.invalid("ERROR: the buckets of MinIO's users belong to a root, which only a"
                    + " standalone gateway, 'spirula server' and the clusters grown from them have");
        }
        // The export does not name MinIO's root, but the gateway usually has its key.
        Set<String> rootNames = new HashSet<>(variables(session.environment()).values());
        root.keys().forEach(key -> rootNames.add(key.accessKey()));
        IamImport plan = new IamImport(
                export,
                target,
                new IamImport.Options(
                        new Origin(file, 0), rootNames, session.parameters().isOn("remove-deleted")));
        plan.findings().lines().forEach(session.err()::println);
        session.err()
                .println("NOTE: temporary credentials, and the settings of LDAP and OpenID Connect, are not in the"
                        + " export; see docs/operate/from-minio.md#rights-that-are-not-imported");
        ProvisionCommand.apply(session, plan.declarations(), null);
        if (plan.findings().hasErrors()) {
            throw new CommandFailed(1);
        }
    }
}
