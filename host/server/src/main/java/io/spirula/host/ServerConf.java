package io.spirula.host;

import static io.spirula.common.config.MgrConf.MGR_DASHBOARD_SERVER_ADDR;
import static io.spirula.common.config.MgrConf.MGR_DASHBOARD_SERVER_PORT;
import static io.spirula.common.config.MgrConf.MGR_DASHBOARD_SSL;
import static io.spirula.common.config.MgrConf.MGR_DASHBOARD_SSL_SERVER_PORT;
import static io.spirula.common.config.RgwConf.RGW_FRONTENDS;

import io.spirula.common.config.CephConf;
import io.spirula.common.config.Config;
import io.spirula.common.config.ConfigException;
import io.spirula.common.config.MonHostParser;
import io.spirula.common.daemon.BindAddressPicker;
import io.spirula.common.types.EntityAddrs;
import io.spirula.common.types.EntityName;
import io.spirula.common.types.EntityType;
import io.spirula.common.types.Uuid;
import io.spirula.common.value.Booleans;
import io.spirula.rgw.daemon.FrontendEndpoint;
import io.spirula.rgw.daemon.RgwMain;
import io.spirula.rgw.daemon.StartupProvisioning;
import java.net.InetAddress;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The options of a server's {@code --conf} file that {@link HostDaemons} would override. Each stands in for an option
 * of the command line, or is refused with a {@link ConfigException}.
 */
public record ServerConf(CephConf file) {
    private static final Logger LOG = LoggerFactory.getLogger(ServerConf.class);

    /** The sections that the daemons of a server may read. The others are for other programs. */
    private static final Pattern SECTIONS = Pattern.compile(
            "global|mon|mgr|osd|mds|client|(mon|mgr)\\.disk-.*|osd\\..*|mds\\.on-.*|client\\.rgw(\\..*)?");

    /** The options that differ for each of a server's daemons. */
    private static final List<String> CHOSEN_BY_SERVER =
            List.of("key", "keyfile", "mon_data", "osd_data", "osd_uuid", "public_addrv", "public_bind_addr");

    private record Line(String section, String option, String value) {}

    /** Returns the configuration of one of the server's daemons. The gateway also reads {@code [client.rgw]}. */
    Config of(EntityName name) {
        return Config.of(
                name, name.type() == EntityType.CLIENT ? file.inheriting(name.toString(), "client.rgw") : file);
    }

    private Config gateway(@Nullable String peerName) {
        return of(EntityName.client("rgw." + Objects.requireNonNullElseGet(peerName, ServerStartup::hostName)));
    }

    /** Refuses invalid values and dangerous misspellings in the sections of all daemons. */
    public void requireUnderstood() {
        file.requireUnderstood(SECTIONS.asMatchPredicate(), option -> true);
    }

    public void logMistakes() {
        file.mistakesIn(SECTIONS.asMatchPredicate()).forEach(LOG::warn);
    }

    /** Warns of sections for other gateways if this one has none, because the host's name may be mistyped. */
    void logOtherGateways(EntityName own) {
        List<String> all = file.sectionNames().stream()
                .filter(name -> name.startsWith("client.rgw."))
                .toList();
        if (!all.isEmpty() && !all.contains(own.toString())) {
            LOG.warn("{}: ignoring the sections {}, because this gateway is {}", file.source(), all, own);
        }
    }

    /** Refuses, before the server touches a disk, the options that its gateway would miss or not start with. */
    public void requireGateway(@Nullable String peerName, Map<String, String> environment) {
        Config gateway = gateway(peerName);
        file.requireNoneMissedBy(gateway, section -> !section.startsWith("client.rgw."));
        RgwMain.requireUsableOnCluster(gateway);
        StartupProvisioning.read(gateway, environment, true);
    }

    /**
     * Returns the endpoints of S3.
     *
     * @param port the value of {@code --port}, which replaces the file's endpoints without TLS
     * @param peerName the server's name among its peers; null without {@code --peers}
     */
    public String frontends(@Nullable Integer port, @Nullable String peerName, boolean hasGateway) {
        Config gateway = gateway(peerName);
        Optional<String> own = gateway.ifSet(RGW_FRONTENDS);
        if (own.isEmpty() && hasGateway) {
            for (String section : file.sectionNames()) {
                String other = file.raw(section, RGW_FRONTENDS.name());
                if (other != null) {
                    throw refusal(
                            new Line(section, RGW_FRONTENDS.name(), other),
                            "the gateway is " + gateway.name() + ": move it to [global], or give --rgw-frontends");
                }
            }
        }
        if (port == null) {
            return own.orElse("port=" + ServerOptions.DEFAULT_PORT);
        }
        Stream<String> kept = own.stream()
                .flatMap(text -> Stream.of(text.strip().split("[\\s,]+")))
                .filter(word -> !word.matches("(port|endpoint)(=.*)?"));
        return Stream.concat(Stream.of("port=" + port), kept).collect(Collectors.joining(" "));
    }

    /** Returns the address that {@code public_addr} or {@code public_network} chooses, or null. */
    public @Nullable String address() {
        requireWithin(List.of("global"), "public_addr", "public_network");
        String address = BindAddressPicker.withPublic(Config.of(new EntityName(EntityType.MON, "server"), file))
                .localValues()
                .get("public_addr");
        return address == null ? null : address.replaceFirst("^\\[(.*)]$", "$1");
    }

    /** Returns the console's port, or null. */
    public @Nullable Integer consolePort() {
        String[] options = {MGR_DASHBOARD_SERVER_PORT.name(), MGR_DASHBOARD_SSL_SERVER_PORT.name()};
        requireWithin(List.of("global", "mgr"), options);
        List<Line> ports = lines(options).toList();
        for (Line line : ports) {
            if (!line.value.matches("[1-9][0-9]{0,4}") || !line.value.equals(ports.getFirst().value)) {
                throw refusal(line, "the console needs one fixed port: correct it, or give --console-port");
            }
        }
        return ports.isEmpty() ? null : Integer.valueOf(ports.getFirst().value);
    }

    /** Refuses the options that can have no effect beside the endpoint that the console shares. */
    void requireNothingOverridden(FrontendEndpoint main) {
        InetAddress bound = main.address().getAddress();
        String addresses = bound != null && bound.isAnyLocalAddress()
                ? "::|0\\.0\\.0\\.0"
                : Pattern.quote(main.address().getHostString());
        String advice = "the console has the address and the certificate of S3: set those with rgw_frontends";
        requireValue(MGR_DASHBOARD_SERVER_ADDR.name(), addresses, advice);
        boolean hasTls = main.certificates() != null;
        requireValue(MGR_DASHBOARD_SSL.name(), value -> Objects.equals(Booleans.find(value), hasTls), advice);
        requireValue("osd_crush_chooseleaf_type", "0", "a server chooses the failure domain by itself: remove it");
        CHOSEN_BY_SERVER.forEach(option -> requireValue(option, "", "a server chooses it for each daemon: remove it"));
    }

    boolean namesCluster() {
        return lines("fsid").findAny().isPresent();
    }

    /** Refuses an {@code fsid} other than that of the server's cluster. */
    void requireCluster(Uuid fsid) {
        requireValue(
                "fsid",
                "(?i)" + fsid,
                "a server takes its cluster from its disks or from --join, and that is " + fsid + ": remove it");
    }

    /** Refuses a {@code mon_host} that promises an existing cluster, when a new one gets these monitors. */
    void requireMonitors(List<EntityAddrs> monitors) {
        List<String> own = monitors.stream().map(one -> one.front().hostPort()).toList();
        for (Line line : lines("mon_host").toList()) {
            if (!MonHostParser.parse(line.value).stream()
                    .allMatch(one -> own.contains(one.front().hostPort()))) {
                throw refusal(line, "the server would create another cluster: give --join, or remove it");
            }
        }
    }

    private void requireValue(String option, String pattern, String reason) {
        requireValue(option, value -> value.matches(pattern), reason);
    }

    private void requireValue(String option, Predicate<String> isRight, String reason) {
        lines(option).filter(line -> !isRight.test(line.value)).findFirst().ifPresent(line -> {
            throw refusal(line, reason);
        });
    }

    private void requireWithin(List<String> sections, String... options) {
        lines(options)
                .filter(line -> !sections.contains(line.section))
                .findFirst()
                .ifPresent(line -> {
                    throw refusal(line, "a server has one value for all its daemons: move it to [global]");
                });
    }

    private Stream<Line> lines(String... options) {
        return file.sectionNames().stream()
                .filter(SECTIONS.asMatchPredicate())
                .flatMap(section -> Stream.of(options)
                        .flatMap(option -> Stream.ofNullable(file.raw(section, option))
                                .map(value -> new Line(section, option, value))));
    }

    private ConfigException refusal(Line line, String reason) {
        return new ConfigException(file.source() + ": " + line.option + " in [" + line.section
                + "] would have no effect, because " + reason);
    }
}
