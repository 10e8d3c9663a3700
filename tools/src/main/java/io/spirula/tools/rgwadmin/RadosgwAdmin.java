package io.spirula.tools.rgwadmin;

import static io.spirula.common.config.RgwConf.RGW_GC_OBJ_MIN_WAIT;
import static io.spirula.common.config.RgwConf.RGW_VERIFY_SSL;

import io.spirula.common.config.CephConf;
import io.spirula.common.config.CommonOptions;
import io.spirula.common.config.Config;
import io.spirula.common.config.ConfigException;
import io.spirula.common.config.Option;
import io.spirula.common.config.OptionTable;
import io.spirula.common.config.RgwConf;
import io.spirula.common.config.Setting;
import io.spirula.common.daemon.ClockMarkFile;
import io.spirula.common.env.Futures;
import io.spirula.common.kms.WrappingKey;
import io.spirula.common.msgr.netty.NettyReactor;
import io.spirula.librados.ClientBootstrap;
import io.spirula.librados.Rados;
import io.spirula.librados.RadosEnvironment;
import io.spirula.librados.RadosException;
import io.spirula.rgw.admin.AdminException;
import io.spirula.rgw.admin.AdminParameters;
import io.spirula.rgw.admin.UserAdmin;
import io.spirula.rgw.crypt.EncryptionSettings;
import io.spirula.rgw.daemon.SyncPause;
import io.spirula.rgw.http.HttpZoneTransport;
import io.spirula.rgw.message.S3Exception;
import io.spirula.rgw.packer.PackSettings;
import io.spirula.rgw.packer.Packer;
import io.spirula.rgw.storage.GatewayStorageLayer;
import io.spirula.rgw.store.GatewayStore;
import io.spirula.rgw.store.StoreException;
import io.spirula.rgw.store.file.FileStore;
import io.spirula.rgw.store.rados.RadosStore;
import io.spirula.rgw.store.rados.RadosStoreSettings;
import io.spirula.rgw.sync.OpenZone;
import io.spirula.rgw.sync.SyncLimits;
import io.spirula.tools.CommandFailed;
import io.spirula.tools.ToolSupport;
import io.spirula.tools.cli.HelpHandler;
import io.spirula.tools.cli.ProgramVersion;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/**
 * The command {@code radosgw-admin}. Works on a cluster, or with {@code --standalone DIR} on the directory of a
 * gateway. If that gateway runs, it executes the command ({@link CommandServer}). Texts and exit codes follow Ceph's
 * rgw_admin.cc.
 */
public final class RadosgwAdmin {
    static final AdminCommands COMMANDS = new AdminCommands();

    static {
        UserCommands.addTo(COMMANDS);
        AccessCommands.addTo(COMMANDS);
        BucketCommands.addTo(COMMANDS);
        QuotaAndRateLimitCommands.addTo(COMMANDS);
        MaintenanceCommands.addTo(COMMANDS);
        RealmCommands.addTo(COMMANDS);
        ZoneGroupCommands.addTo(COMMANDS);
        ZoneCommands.addTo(COMMANDS);
        BackupCommands.addTo(COMMANDS);
        StandaloneBackupCommands.addTo(COMMANDS);
        KeyRingCommands.addTo(COMMANDS);
        ClusterStoreCommands.addTo(COMMANDS);
        SyncStatusCommands.addTo(COMMANDS);
        SyncPolicyCommands.addTo(COMMANDS);
        ReplicationTargetCommands.addTo(COMMANDS);
        BucketReplicationCommands.addTo(COMMANDS);
    }

    /** The options of the configuration on which commands depend. */
    private static final List<Setting<?>> OPTIONS_OF_COMMANDS = List.of(
            RGW_GC_OBJ_MIN_WAIT,
            RGW_VERIFY_SSL,
            RgwConf.RGW_USER_MAX_BUCKETS,
            RgwConf.RGW_USER_DEFAULT_QUOTA_MAX_SIZE,
            RgwConf.RGW_USER_DEFAULT_QUOTA_MAX_OBJECTS,
            RgwConf.RGW_BUCKET_DEFAULT_QUOTA_MAX_SIZE,
            RgwConf.RGW_BUCKET_DEFAULT_QUOTA_MAX_OBJECTS);

    /**
     * Matches the commands whose {@code --rgw-zone} may name any zone of the realm. For all other commands it must name
     * this cluster's zone.
     */
    private static final Pattern OF_REALM =
            Pattern.compile("(realm|period|zonegroup|zone(?! placement)|sync group|sync policy) .*");

    private RadosgwAdmin() {}

    /** Opens the gateway's store while a command runs. */
    interface StoreOpener {
        void open(Config config, AdminArguments arguments, Consumer<OpenZone> command);
    }

    public static void main(String[] args) {
        ToolSupport.exit(out -> run(List.of(args), System.getenv(), out, System.err));
    }

    /** Runs the command and returns its exit code. */
    public static int run(List<String> args, Map<String, String> environment, PrintStream out, PrintStream err) {
        return run(args, environment, out, err, RadosgwAdmin::open);
    }

    static int run(
            List<String> args, Map<String, String> environment, PrintStream out, PrintStream err, StoreOpener stores) {
        return run(args, environment, () -> System.in, out, err, stores);
    }

    static int run(
            List<String> args,
            Map<String, String> environment,
            AdminInvocation.StandardInput in,
            PrintStream out,
            PrintStream err,
            StoreOpener stores) {
        if (new HelpHandler("radosgw-admin", COMMANDS::table).answer(args, environment, out)) {
            return 0;
        }
        if (ToolSupport.wantsHelp(args)) {
            out.print(COMMANDS.table().overview());
            return 0;
        }
        if (args.contains("--version") || args.contains("-v")) {
            out.println(ProgramVersion.cephLine());
            return 0;
        }
        try {
            CommonOptions common = ToolSupport.clientOptions(args, environment);
            if (common.rest().isEmpty()) {
                out.print(COMMANDS.table().overview());
                return 1;
            }
            Config config = common.config();
            AdminArguments arguments = COMMANDS.parse(withZoneOptions(args, common));
            AdminParameters given = arguments.parameters();
            String name = arguments.command().name();
            switch (arguments.command().action()) {
                case AdminAction.OnBackup(var code) -> code.accept(new StandaloneBackupCommands(given, out, err));
                case AdminAction.OnCluster _
                when given.has("standalone") ->
                    throw CommandFailed.invalid("ERROR: only a gateway on a cluster needs '" + name + "'");
                case AdminAction.OnCluster(var code) ->
                    openCluster(
                            config,
                            arguments,
                            (store, reactor) -> code.accept(new ClusterStoreCommands(
                                    () -> WrappingKey.of(config, environment),
                                    store,
                                    () -> runOn(store, reactor, config, _ -> {}),
                                    given,
                                    out)));
                case AdminAction.OnGateway action -> {
                    UserAdmin.UserDefaults defaults = UserAdmin.UserDefaults.of(config);
                    stores.open(config, arguments, zone -> {
                        GatewayStorageLayer gateway = zone.gateway();
                        UserAdmin users = new UserAdmin(gateway.metadata(), gateway.storage(), gateway.ids(), defaults);
                        var session = new AdminInvocation(zone, users, given, config, environment, in, out, err);
                        if (!name.startsWith("realm ")) {
                            StagingPeriodLookup.requireOwnRealm(session);
                        }
                        if (!OF_REALM.matcher(name).matches()) {
                            StagingPeriodLookup.requireOwnZone(session);
                        }
                        action.run(session);
                    });
                }
            }
            return 0;
        } catch (CommandFailed e) {
            return e.report(err);
        } catch (AdminException e) {
            err.println("ERROR: " + e.getMessage());
            return e.error().exitCode();
        } catch (StoreException.LockedByOtherProcess e) {
            return runInGateway(args, environment, out, err);
        } catch (ConfigException | StoreException | RadosException | S3Exception e) {
            err.println("radosgw-admin: " + e.getMessage());
            return 1;
        }
    }

    /** Passes a command to the gateway that has locked the directory. That has another working directory. */
    private static int runInGateway(
            List<String> args, Map<String, String> environment, PrintStream out, PrintStream err) {
        CommonOptions common = ToolSupport.clientOptions(args, environment);
        List<String> words = withZoneOptions(args, common);
        AdminArguments arguments = COMMANDS.parse(words);
        AdminParameters given = arguments.parameters();
        for (String option : List.of("infile", "backup-dir", "ca-file")) {
            if (!given.text(option).isEmpty()) {
                words.add("--" + option + "=" + Path.of(given.text(option)).toAbsolutePath());
            }
        }
        for (Setting<?> option : OPTIONS_OF_COMMANDS) {
            words.add("--" + option.name() + "=" + common.config().value(option.option()));
        }
        words.add("--conf=/dev/null");
        try {
            String command = arguments.command().name();
            Map<String, String> variables =
                    command.equals(ImportCommand.NAME) || ReplicationTargetCommands.WITH_KEYS.contains(command)
                            ? ImportCommand.variables(environment)
                            : Map.of();
            if (command.equals(IamImportCommand.NAME)) {
                variables = IamImportCommand.variables(environment);
            }
            InputStream input = System.in;
            if (command.equals(ProvisionCommand.NAME)) {
                ProvisionCommand.Input file = ProvisionCommand.read(given, environment, () -> System.in);
                variables = file.variables();
                input = new ByteArrayInputStream(file.text().getBytes(StandardCharsets.UTF_8));
            }
            return CommandSocket.run(Path.of(given.text("standalone")), words, variables, input, out, err);
        } catch (ConfigException e) {
            err.println("radosgw-admin: " + e.getMessage());
            return 1;
        } catch (IOException e) {
            err.println("radosgw-admin: another process uses this directory, and does not answer: " + e.getMessage());
            return 1;
        }
    }

    /**
     * Returns the arguments for the subcommand: those that the parser of Ceph's common options has left. That parser
     * also consumes {@code --rgw-realm}, {@code --rgw-zonegroup} and {@code --rgw-zone}, so these are added back.
     */
    static List<String> withZoneOptions(List<String> args, CommonOptions common) {
        List<String> words = new ArrayList<>(common.rest());
        for (String option : List.of("rgw-realm", "rgw-zonegroup", "rgw-zone")) {
            if (args.stream().anyMatch(word -> word.replace('_', '-').matches("--" + option + "(=.*)?"))) {
                Option known = Objects.requireNonNull(OptionTable.find(CephConf.normalize(option)));
                words.add("--" + option + "=" + common.config().value(known));
            }
        }
        return words;
    }

    private static void open(Config config, AdminArguments arguments, Consumer<OpenZone> command) {
        String name = arguments.parameters().get("standalone");
        if (name != null) {
            Path directory = Path.of(name);
            if (!Files.isDirectory(directory.resolve("blobs"))) {
                throw new CommandFailed("radosgw-admin: there is no store of a gateway in '" + name + "'");
            }
            FileStore.requireUnused(directory); // A command that a gateway executes need not start a reactor.
            NettyReactor reactor = NettyReactor.start("radosgw-admin");
            ClockMarkFile.resume(directory, reactor.clockGuard(), config);
            try (GatewayStore store = FileStore.open(directory, reactor, true)) {
                runOn(store, reactor, config, command);
            }
        } else {
            openCluster(config, arguments, (store, reactor) -> runOn(store, reactor, config, command));
        }
    }

    private static void openCluster(
            Config config, AdminArguments arguments, BiConsumer<RadosStore, NettyReactor> command) {
        NettyReactor reactor = NettyReactor.start("radosgw-admin");
        RadosEnvironment environment = RadosEnvironment.on(reactor);
        try (Rados rados = ClientBootstrap.connect(config, environment);
                RadosStore store = Futures.await(RadosStore.open(rados, environment, RadosStoreSettings.DEFAULT))) {
            store.refuseForeignPools(arguments.parameters().text("data-pool"));
            command.accept(store, reactor);
        }
    }

    /** Runs a command on an open store, whose futures complete on {@code reactor}. */
    static void runOn(GatewayStore store, NettyReactor reactor, Config config, Consumer<OpenZone> command) {
        runOn(store, reactor, config, EncryptionSettings.of(config), command);
    }

    static void runOn(
            GatewayStore store,
            NettyReactor reactor,
            Config config,
            EncryptionSettings encryption,
            Consumer<OpenZone> command) {
        try (HttpZoneTransport otherZones = new HttpZoneTransport(reactor, config.get(RGW_VERIFY_SSL))) {
            OpenZone zone = Futures.await(GatewayStorageLayer.open(
                            store,
                            reactor.clock(),
                            new SecureRandom(),
                            config.get(RGW_GC_OBJ_MIN_WAIT),
                            encryption,
                            reactor)
                    .thenCompose(opened -> OpenZone.open(
                            opened, reactor, new SyncPause(store).ofZones(otherZones, reactor), SyncLimits.DEFAULT)));
            GatewayStorageLayer gateway = zone.gateway();
            // An import writes small objects as fast as a gateway does.
            Packer packer = Packer.start(
                    gateway.storage(), gateway.ids(), gateway.background(), reactor, PackSettings.of(config));
            try (packer) {
                command.accept(zone);
            } finally {
                // What fails here keeps its marks, which the gateways find.
                Futures.await(gateway.background().run("journal the last changes", gateway.storage()::drainBacklog));
            }
        }
    }
}
