package io.spirula.common.config;

import static io.spirula.common.config.Option.SupportLevel.AT_START;
import static io.spirula.common.config.Option.SupportLevel.LIVE;
import static io.spirula.common.config.Option.SupportLevel.LOCAL;
import static io.spirula.common.config.OptionType.ADDR;
import static io.spirula.common.config.OptionType.ADDRVEC;
import static io.spirula.common.config.OptionType.FLOAT;
import static io.spirula.common.config.OptionType.INT;
import static io.spirula.common.config.OptionType.UUID;

import java.time.Duration;

/** Declares the configuration options that all programs share, in alphabetical order. */
public final class GlobalConf {
    static final SettingDeclarations ALL = new SettingDeclarations("All programs", LIVE);

    public static final Setting<String> ADMIN_SOCKET = ALL.text("admin_socket", "")
            .forDaemons("$run_dir/$cluster-$name.asok")
            .services("common")
            .flags("startup")
            .effect(LOCAL)
            .about("path of the socket for commands from this host");
    public static final Setting<Boolean> AUTH_ALLOW_INSECURE_GLOBAL_ID_RECLAIM = ALL.bool(
                    "auth_allow_insecure_global_id_reclaim", false)
            .seeAlso(
                    "mon_warn_on_insecure_global_id_reclaim",
                    "mon_warn_on_insecure_global_id_reclaim_allowed",
                    "auth_expose_insecure_global_id_reclaim")
            .about("allow old clients to reclaim their global id without proof");
    public static final Setting<String> AUTH_CLIENT_REQUIRED = ALL.text("auth_client_required", "")
            .effect(LOCAL)
            .about("authentication that clients accept: cephx or none; if empty, none only for a client without a key");
    public static final Setting<String> AUTH_CLUSTER_REQUIRED = ALL.text("auth_cluster_required", "cephx")
            .effect(LOCAL)
            .about("authentication between daemons: cephx or none");
    public static final Setting<Duration> AUTH_MON_TICKET_TTL =
            ALL.seconds("auth_mon_ticket_ttl", FLOAT, 259_200).about("lifetime of tickets for the monitors in seconds");
    public static final Setting<String> AUTH_SERVICE_REQUIRED = ALL.text("auth_service_required", "cephx")
            .effect(LOCAL)
            .about("authentication that daemons require from clients: cephx or none");
    public static final Setting<Duration> AUTH_SERVICE_TICKET_TTL = ALL.seconds("auth_service_ticket_ttl", FLOAT, 3600)
            .about("lifetime of tickets for other services in seconds");
    public static final Setting<String> AUTH_SUPPORTED = ALL.text("auth_supported", "")
            .effect(LOCAL)
            .about("methods of authentication for all connections; overrides the auth_*_required options");
    public static final Setting<Duration> CLOCK_JUMP_HOLD = ALL.seconds("clock_jump_hold", FLOAT, 86_400)
            .about("longest time in seconds for which nothing expires by a clock that has jumped");
    public static final Setting<String> CLUSTER_ADDR = ALL.unset("cluster_addr", ADDR)
            .level("basic")
            .services("osd")
            .flags("startup")
            .about("address of this OSD for other OSDs");
    public static final Setting<String> CLUSTER_NETWORK = ALL.networks("cluster_network", "")
            .services("osd")
            .flags("startup")
            .about("networks from which an OSD's address for replication is chosen");
    public static final Setting<String> CRASH_DIR = ALL.text("crash_dir", "/var/lib/ceph/crash")
            .flags("startup")
            .effect(LOCAL)
            .about("directory in which daemons keep crash reports until they have posted them; empty for no reports");
    public static final Setting<String> DEBUG_AUTH =
            ALL.levels("debug_auth", "1/5").about("log level of the subsystem auth: for the log and for memory");
    public static final Setting<String> DEBUG_BLUESTORE = ALL.levels("debug_bluestore", "1/5")
            .about("log level of the subsystem bluestore: for the log and for memory");
    public static final Setting<String> DEBUG_FILESTORE = ALL.levels("debug_filestore", "1/3")
            .about("log level of the subsystem filestore: for the log and for memory");
    public static final Setting<String> DEBUG_MDS =
            ALL.levels("debug_mds", "1/5").about("log level of the subsystem mds: for the log and for memory");
    public static final Setting<String> DEBUG_MGR =
            ALL.levels("debug_mgr", "2/5").about("log level of the subsystem mgr: for the log and for memory");
    public static final Setting<String> DEBUG_MON =
            ALL.levels("debug_mon", "1/5").about("log level of the subsystem mon: for the log and for memory");
    public static final Setting<String> DEBUG_MONC =
            ALL.levels("debug_monc", "0/10").about("log level of the subsystem monc: for the log and for memory");
    public static final Setting<String> DEBUG_MS =
            ALL.levels("debug_ms", "0/0").about("log level of the subsystem ms: for the log and for memory");
    public static final Setting<String> DEBUG_OBJCLASS = ALL.levels("debug_objclass", "0/5")
            .about("log level of the subsystem objclass: for the log and for memory");
    public static final Setting<String> DEBUG_OSD =
            ALL.levels("debug_osd", "1/5").about("log level of the subsystem osd: for the log and for memory");
    public static final Setting<String> DEBUG_PAXOS =
            ALL.levels("debug_paxos", "1/5").about("log level of the subsystem paxos: for the log and for memory");
    public static final Setting<String> DEBUG_RGW =
            ALL.levels("debug_rgw", "1/5").about("log level of the gateway");
    public static final Setting<Boolean> ERR_TO_STDERR = ALL.bool("err_to_stderr", false)
            .forDaemons(true)
            .level("basic")
            .effect(LOCAL)
            .about("log errors to the standard error; unless this is set, a daemon does so if log_to_file is false");
    public static final Setting<String> EXPORTER_ADDR = ALL.text("exporter_addr", "")
            .services("osd", "rgw")
            .flags("startup")
            .seeAlso("exporter_http_port")
            .about("address that a daemon's page with metrics listens on; if empty, the daemon's address for clients");
    public static final Setting<Long> EXPORTER_HTTP_PORT = ALL.integer("exporter_http_port", INT, 0)
            .min("-1")
            .max("65535")
            .services("osd", "rgw")
            .flags("startup")
            .seeAlso("exporter_addr")
            .about("port of a daemon's page with metrics; 0 for a free port, -1 for no page");
    public static final Setting<String> FSID = ALL.unset("fsid", UUID)
            .level("basic")
            .services("common")
            .flags("no_mon_update", "startup")
            .about("unique id of the cluster");
    public static final Setting<String> HOST = ALL.text("host", "")
            .level("basic")
            .services("common")
            .flags("no_mon_update")
            .about("short name of this host");
    public static final Setting<String> KEY = ALL.text("key", "")
            .flags("no_mon_update", "startup")
            .seeAlso("keyfile", "keyring")
            .about("secret key of this process");
    public static final Setting<String> KEYFILE = ALL.text("keyfile", "")
            .flags("no_mon_update", "startup")
            .seeAlso("key")
            .about("path of a file that contains only the secret key");
    public static final Setting<String> KEYRING = ALL.text(
                    "keyring",
                    "/etc/ceph/$cluster.$name.keyring,/etc/ceph/$cluster.keyring,/etc/ceph/keyring,/etc/ceph/keyring.bin,")
            .flags("no_mon_update", "startup")
            .seeAlso("key", "keyfile")
            .about("files to search for the key; unless this is set, a daemon looks in its data directory");
    public static final Setting<String> LOG_FILE = ALL.text("log_file", "")
            .level("basic")
            .seeAlso("log_to_file", "log_to_stderr", "err_to_stderr", "log_to_syslog", "err_to_syslog")
            .effect(LOCAL)
            .about("path of the daemon's log file");
    public static final Setting<String> LOG_STDERR_PREFIX = ALL.text("log_stderr_prefix", "")
            .seeAlso("mon_cluster_log_to_stderr")
            .effect(LOCAL)
            .about("prefix of log lines on standard error");
    public static final Setting<Boolean> LOG_TO_FILE = ALL.bool("log_to_file", true)
            .level("basic")
            .seeAlso("log_file")
            .effect(LOCAL)
            .about("write the log to log_file");
    public static final Setting<Boolean> LOG_TO_STDERR = ALL.bool("log_to_stderr", true)
            .forDaemons(false)
            .level("basic")
            .effect(LOCAL)
            .about("log to the standard error; unless this is set, a daemon does so if it has no log file");
    public static final Setting<Boolean> MS_BIND_IPV4 = ALL.bool("ms_bind_ipv4", true)
            .seeAlso("ms_bind_ipv6")
            .effect(AT_START)
            .about("if false, daemons take no IPv4 address; setting this and ms_bind_ipv6 to true is refused");
    public static final Setting<Boolean> MS_BIND_IPV6 = ALL.bool("ms_bind_ipv6", false)
            .seeAlso("ms_bind_ipv4")
            .effect(AT_START)
            .about("if set, whether daemons take IPv6 addresses; otherwise the networks and mon_host decide");
    public static final Setting<Long> MS_BIND_PORT_MAX =
            ALL.integer("ms_bind_port_max", INT, 7300).effect(AT_START).about("highest port that a daemon listens on");
    public static final Setting<Long> MS_BIND_PORT_MIN =
            ALL.integer("ms_bind_port_min", INT, 6800).effect(AT_START).about("lowest port that a daemon listens on");
    public static final Setting<String> MS_CLIENT_MODE = ALL.text("ms_client_mode", "secure crc")
            .level("basic")
            .flags("startup")
            .seeAlso("ms_cluster_mode", "ms_service_mode")
            .about("connection modes that clients use to connect to daemons");
    public static final Setting<String> MS_CLUSTER_MODE = ALL.text("ms_cluster_mode", "secure")
            .level("basic")
            .flags("startup")
            .seeAlso("ms_service_mode", "ms_client_mode")
            .about("connection modes between daemons, the preferred one first: crc, secure");
    public static final Setting<String> MS_MON_CLIENT_MODE = ALL.text("ms_mon_client_mode", "secure crc")
            .level("basic")
            .flags("startup")
            .seeAlso(
                    "ms_mon_service_mode",
                    "ms_mon_cluster_mode",
                    "ms_service_mode",
                    "ms_cluster_mode",
                    "ms_client_mode")
            .about("connection modes that daemons and clients use to connect to monitors");
    public static final Setting<String> MS_MON_CLUSTER_MODE = ALL.text("ms_mon_cluster_mode", "secure crc")
            .level("basic")
            .flags("startup")
            .seeAlso(
                    "ms_mon_service_mode", "ms_mon_client_mode", "ms_service_mode", "ms_cluster_mode", "ms_client_mode")
            .about("connection modes between monitors, the preferred one first: crc, secure");
    public static final Setting<String> MS_MON_SERVICE_MODE = ALL.text("ms_mon_service_mode", "secure crc")
            .level("basic")
            .flags("startup")
            .seeAlso(
                    "ms_service_mode", "ms_mon_cluster_mode", "ms_mon_client_mode", "ms_cluster_mode", "ms_client_mode")
            .about("connection modes that monitors allow to other daemons and clients");
    public static final Setting<String> MS_SERVICE_MODE = ALL.text("ms_service_mode", "crc secure")
            .level("basic")
            .flags("startup")
            .seeAlso("ms_cluster_mode", "ms_client_mode")
            .about("connection modes that daemons allow to clients");
    public static final Setting<String> PID_FILE = ALL.text("pid_file", "")
            .services("mon", "mgr", "osd", "mds")
            .flags("startup")
            .effect(LOCAL)
            .about("path of the file with the daemon's process id, which the daemon keeps locked");
    public static final Setting<String> PUBLIC_ADDR = ALL.unset("public_addr", ADDR)
            .level("basic")
            .services("mon", "mds", "osd", "mgr")
            .flags("startup")
            .about("address of this daemon for clients");
    public static final Setting<String> PUBLIC_ADDRV = ALL.unset("public_addrv", ADDRVEC)
            .level("basic")
            .services("mon", "mds", "osd", "mgr")
            .flags("startup")
            .effect(LOCAL)
            .about("addresses of this monitor for clients, one for each protocol");
    public static final Setting<String> PUBLIC_BIND_ADDR = ALL.unset("public_bind_addr", ADDR)
            .services("mon")
            .flags("startup")
            .effect(LOCAL)
            .about("address to which this monitor binds, if it differs from its public address");
    public static final Setting<String> PUBLIC_NETWORK = ALL.networks("public_network", "")
            .services("mon", "mds", "osd", "mgr")
            .flags("startup")
            .about("networks from which a daemon's address for clients is chosen");
    public static final Setting<String> RUN_DIR = ALL.text("run_dir", "/var/run/ceph")
            .services("common")
            .flags("startup")
            .seeAlso("admin_socket")
            .effect(LOCAL)
            .about("directory for sockets and files with process ids");

    public static final Setting<String> SETUSER = ALL.text("setuser", "")
            .services("mon", "mgr", "osd", "mds")
            .flags("startup")
            .seeAlso("setgroup")
            .effect(LOCAL)
            .about("user, by name or number, as which a daemon runs if root starts it");

    public static final Setting<String> SETGROUP = ALL.text("setgroup", "")
            .services("mon", "mgr", "osd", "mds")
            .flags("startup")
            .seeAlso("setuser")
            .effect(LOCAL)
            .about("group, by name or number, as which a daemon runs; the default is the group of setuser");

    public static final Setting<String> SETUSER_MATCH_PATH = ALL.text("setuser_match_path", "")
            .services("mon", "mgr", "osd", "mds")
            .flags("startup")
            .seeAlso("setuser", "setgroup")
            .effect(LOCAL)
            .about("apply setuser and setgroup only if they own this path");
    public static final Setting<String> TENANT_THROTTLE_EXEMPT = ALL.text("tenant_throttle_exempt", "")
            .services("mon", "mgr", "osd", "mds", "rgw")
            .flags("runtime")
            .seeAlso("tenant_throttle_factor")
            .about("tenants that never pause, separated by commas: cephx keys, S3 users and accounts");
    public static final Setting<Double> TENANT_THROTTLE_FACTOR = ALL.real("tenant_throttle_factor", 1)
            .min("0")
            .max("100")
            .services("mon", "mgr", "osd", "mds", "rgw")
            .flags("runtime")
            .seeAlso("tenant_throttle_exempt")
            .about("factor for the price of expensive requests, after which a tenant pauses; 0 for no pauses");

    public static final Setting<String> WRAPPING_KEY = ALL.text("wrapping_key", "")
            .services("mon", "rgw")
            .flags("no_mon_update", "startup")
            .effect(LOCAL)
            .about("keys for stored secrets: file:PATH, credential:NAME, vault:KEY or none");

    private GlobalConf() {}
}
