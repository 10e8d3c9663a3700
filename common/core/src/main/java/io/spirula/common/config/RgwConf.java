package io.spirula.common.config;

import static io.spirula.common.config.Option.SupportLevel.AT_START;
import static io.spirula.common.config.Option.SupportLevel.LIVE;
import static io.spirula.common.config.Option.SupportLevel.LOCAL;
import static io.spirula.common.config.OptionType.INT;
import static io.spirula.common.config.OptionType.SECS;
import static io.spirula.common.config.OptionType.SIZE;
import static io.spirula.common.config.OptionType.UINT;

import java.time.Duration;

/** Declares the configuration options of the S3 gateway, in alphabetical order. */
public final class RgwConf {
    static final SettingDeclarations ALL = new SettingDeclarations("The S3 gateway", AT_START);

    public static final Setting<String> RGW_ADMIN_ENTRY =
            ALL.text("rgw_admin_entry", "admin").services("rgw").about("first part of the path of the admin API");
    public static final Setting<String> RGW_BACKUP_DIR = ALL.text("rgw_backup_dir", "")
            .services("rgw")
            .effect(LOCAL)
            .about("directory in which a standalone gateway keeps a backup of itself; empty for none");
    public static final Setting<Duration> RGW_BACKUP_INTERVAL = ALL.seconds(
                    "rgw_backup_interval", OptionType.SECS, 86400)
            .min("1")
            .max("31536000")
            .services("rgw")
            .effect(LOCAL)
            .about("time between two backups to rgw_backup_dir");
    public static final Setting<Long> RGW_BUCKET_DEFAULT_QUOTA_MAX_OBJECTS = ALL.integer(
                    "rgw_bucket_default_quota_max_objects", INT, -1)
            .level("basic")
            .services("rgw")
            .about("quota of objects for each bucket of a new user; negative for none");
    public static final Setting<Long> RGW_BUCKET_DEFAULT_QUOTA_MAX_SIZE = ALL.integer(
                    "rgw_bucket_default_quota_max_size", INT, -1)
            .unit(OptionUnit.BYTES)
            .services("rgw")
            .about("quota of bytes for each bucket of a new user; negative for none");
    public static final Setting<Long> RGW_CONSOLE_PORT = ALL.integer("rgw_console_port", INT, -1)
            .min("-1")
            .max("65535")
            .services("rgw")
            .about("port of the gateway's web console; 0 for any, -1 for none");
    public static final Setting<String> RGW_CONSOLE_S3_URL = ALL.text("rgw_console_s3_url", "")
            .services("rgw")
            .about("public URL of the gateway, for the links that its console shares");
    public static final Setting<String> RGW_CORS_DEFAULT_ORIGINS = ALL.text("rgw_cors_default_origins", "")
            .services("rgw")
            .about("origins of web pages that may use buckets without a CORS configuration");
    public static final Setting<String> RGW_CRYPT_ENCRYPT_ALL = ALL.text("rgw_crypt_encrypt_all", "none")
            .oneOf("none", "AES256", "aws:kms")
            .services("rgw")
            .about("encryption of the new objects for which neither request nor bucket names one");
    public static final Setting<Boolean> RGW_CRYPT_REQUIRE_SSL = ALL.bool("rgw_crypt_require_ssl", true)
            .services("rgw")
            .about("refuse requests for encryption that arrive without TLS");
    public static final Setting<String> RGW_CRYPT_S3_KMS_BACKEND = ALL.text("rgw_crypt_s3_kms_backend", "barbican")
            .oneOf("barbican", "vault", "testing", "kmip")
            .services("rgw")
            .about("source of the keys for SSE-KMS: vault, or testing (also if unset); the others are refused");
    public static final Setting<Duration> RGW_CRYPT_S3_KMS_CACHE_TTL = ALL.seconds(
                    "rgw_crypt_s3_kms_cache_ttl", OptionType.SECS, 60)
            .min("0")
            .max("86400")
            .services("rgw")
            .about("lifetime of keys from Vault in the cache, which bounds the delay of a revocation");
    public static final Setting<String> RGW_CRYPT_S3_KMS_DEFAULT_KEY_ID = ALL.text(
                    "rgw_crypt_s3_kms_default_key_id", "")
            .services("rgw")
            .about("key for SSE-KMS if a request names none; all users may use it");
    public static final Setting<String> RGW_CRYPT_S3_KMS_ENCRYPTION_KEYS = ALL.text(
                    "rgw_crypt_s3_kms_encryption_keys", "")
            .level("dev")
            .services("rgw")
            .about("test keys for SSE-KMS, as pairs of the form id=base64");
    public static final Setting<String> RGW_CRYPT_VAULT_ADDR = ALL.text("rgw_crypt_vault_addr", "")
            .services("rgw")
            .seeAlso("rgw_crypt_s3_kms_backend", "rgw_crypt_vault_auth", "rgw_crypt_vault_prefix")
            .about("URL of Vault or OpenBao, for SSE-KMS and wrapping_key");
    public static final Setting<String> RGW_CRYPT_VAULT_AUTH = ALL.text("rgw_crypt_vault_auth", "token")
            .oneOf("token", "agent")
            .services("rgw")
            .seeAlso("rgw_crypt_s3_kms_backend", "rgw_crypt_vault_addr", "rgw_crypt_vault_token_file")
            .about("token to send the token file to Vault; agent if a proxy adds the token");
    public static final Setting<String> RGW_CRYPT_VAULT_NAMESPACE = ALL.text("rgw_crypt_vault_namespace", "")
            .services("rgw")
            .seeAlso("rgw_crypt_s3_kms_backend", "rgw_crypt_vault_auth", "rgw_crypt_vault_addr")
            .about("namespace in Vault");
    public static final Setting<String> RGW_CRYPT_VAULT_PREFIX = ALL.text("rgw_crypt_vault_prefix", "")
            .services("rgw")
            .seeAlso("rgw_crypt_s3_kms_backend", "rgw_crypt_vault_addr", "rgw_crypt_vault_auth")
            .about("path of Vault's transit engine; empty for /v1/transit");
    public static final Setting<String> RGW_CRYPT_VAULT_SECRET_ENGINE = ALL.text(
                    "rgw_crypt_vault_secret_engine", "transit")
            .services("rgw")
            .seeAlso("rgw_crypt_s3_kms_backend", "rgw_crypt_vault_auth", "rgw_crypt_vault_addr")
            .about("secrets engine of Vault; only transit is supported");
    public static final Setting<String> RGW_CRYPT_VAULT_SSL_CACERT = ALL.text("rgw_crypt_vault_ssl_cacert", "")
            .services("rgw")
            .about("PEM file with the authorities of Vault's certificate; empty for those that Java trusts");
    public static final Setting<String> RGW_CRYPT_VAULT_SSL_CLIENTCERT = ALL.text("rgw_crypt_vault_ssl_clientcert", "")
            .services("rgw")
            .about("PEM file with the client certificate for Vault");
    public static final Setting<String> RGW_CRYPT_VAULT_SSL_CLIENTKEY = ALL.text("rgw_crypt_vault_ssl_clientkey", "")
            .services("rgw")
            .about("PEM file with the key of the client certificate for Vault");
    public static final Setting<String> RGW_CRYPT_VAULT_TOKEN_FILE = ALL.text("rgw_crypt_vault_token_file", "")
            .services("rgw")
            .seeAlso("rgw_crypt_s3_kms_backend", "rgw_crypt_vault_auth", "rgw_crypt_vault_addr")
            .about("file with the token for Vault, which is read for each call");
    public static final Setting<Boolean> RGW_CRYPT_VAULT_VERIFY_SSL =
            ALL.bool("rgw_crypt_vault_verify_ssl", true).services("rgw").about("check Vault's certificate");
    public static final Setting<String> RGW_DNS_NAME = ALL.text("rgw_dns_name", "")
            .services("rgw")
            .about("domains below which a host name is the name of a bucket");
    public static final Setting<String> RGW_DNS_S3WEBSITE_NAME = ALL.text("rgw_dns_s3website_name", "")
            .services("rgw")
            .about("domains below which buckets are served as websites");
    public static final Setting<String> RGW_ENABLE_APIS = ALL.text(
                    "rgw_enable_apis", "s3, s3website, swift, swift_auth, admin, sts, iam, notifications")
            .services("rgw")
            .about("APIs that this gateway serves: s3, s3website, admin, sts, iam, notifications");
    public static final Setting<Boolean> RGW_ENABLE_GC_THREADS = ALL.bool("rgw_enable_gc_threads", true)
            .services("rgw")
            .seeAlso("rgw_enable_quota_threads", "rgw_enable_lc_threads")
            .about("whether this gateway removes the data of deleted objects");
    public static final Setting<Boolean> RGW_ENABLE_LC_THREADS = ALL.bool("rgw_enable_lc_threads", true)
            .services("rgw")
            .seeAlso("rgw_enable_gc_threads", "rgw_enable_quota_threads")
            .about("whether this gateway applies lifecycle rules");
    public static final Setting<Boolean> RGW_ENABLE_OPS_LOG = ALL.bool("rgw_enable_ops_log", false)
            .services("rgw")
            .seeAlso("rgw_ops_log_file_path")
            .about("log each request as a line of JSON");
    public static final Setting<Boolean> RGW_ENABLE_USAGE_LOG = ALL.bool("rgw_enable_usage_log", false)
            .services("rgw")
            .seeAlso("rgw_usage_max_shards")
            .about("count requests and bytes for each user and bucket");
    public static final Setting<String> RGW_FRONTENDS = ALL.text("rgw_frontends", "beast port=7480")
            .level("basic")
            .services("rgw")
            .about("addresses, ports and TLS certificate of the gateway");
    public static final Setting<Duration> RGW_GC_OBJ_MIN_WAIT = ALL.seconds("rgw_gc_obj_min_wait", INT, 60)
            .services("rgw")
            .seeAlso(
                    "rgw_gc_max_objs",
                    "rgw_gc_processor_max_time",
                    "rgw_gc_processor_period",
                    "rgw_gc_max_concurrent_io")
            .about("seconds for which deleted data stays; a download keeps its data for longer");
    public static final Setting<Duration> RGW_GC_PROCESSOR_PERIOD = ALL.seconds("rgw_gc_processor_period", INT, 60)
            .services("rgw")
            .seeAlso(
                    "rgw_gc_max_objs",
                    "rgw_gc_obj_min_wait",
                    "rgw_gc_processor_max_time",
                    "rgw_gc_max_concurrent_io",
                    "rgw_gc_max_trim_chunk")
            .about("seconds between garbage collections");
    public static final Setting<String> RGW_HEALTHCHECK_DISABLING_PATH = ALL.text("rgw_healthcheck_disabling_path", "")
            .level("dev")
            .services("rgw")
            .about("file whose existence makes /swift/healthcheck answer 503");
    public static final Setting<Long> RGW_LC_DEBUG_INTERVAL = ALL.integer("rgw_lc_debug_interval", INT, -1)
            .unit(OptionUnit.SECONDS)
            .level("dev")
            .services("rgw")
            .about("seconds that lifecycle rules take for a day, for tests; 0 or less for a real day");
    public static final Setting<Long> RGW_MAX_OBJS_PER_SHARD = ALL.integer("rgw_max_objs_per_shard", UINT, 50_000)
            .level("basic")
            .services("rgw")
            .seeAlso("rgw_dynamic_resharding", "rgw_max_dynamic_shards")
            .about("number of entries at which a shard of a bucket's index is split");
    public static final Setting<Long> RGW_MAX_PUT_SIZE = ALL.integer("rgw_max_put_size", SIZE, 5L << 30)
            .services("rgw")
            .about("most bytes that one request uploads or copies; up to 5 GiB");
    public static final Setting<String> RGW_NOTIFICATION_ALLOWED_KAFKA_BROKERS = ALL.text(
                    "rgw_notification_allowed_kafka_brokers", "")
            .services("rgw")
            .flags("startup")
            .about("Kafka brokers that topics may name, as HOST:PORT or ssl://HOST:PORT; * for all");
    public static final Setting<String> RGW_NOTIFICATION_ALLOWED_NETWORKS = ALL.networks(
                    "rgw_notification_allowed_networks", "")
            .services("rgw")
            .flags("startup")
            .about("networks to which a gateway sends events over HTTP; empty for public ones, and in"
                    + " administrators' topics for all but loopback and link-local addresses");
    public static final Setting<String> RGW_OIDC_ALLOWED_NETWORKS = ALL.networks("rgw_oidc_allowed_networks", "")
            .services("rgw")
            .flags("startup")
            .about("networks of the OIDC providers that accounts and tenants register; empty for public ones");
    public static final Setting<String> RGW_OIDC_CLIENT_ID = ALL.text("rgw_oidc_client_id", "")
            .services("rgw")
            .flags("startup")
            .about("client ID at rgw_oidc_issuer, which tokens must have as an audience");
    public static final Setting<String> RGW_OIDC_CLIENT_SECRET = ALL.text("rgw_oidc_client_secret", "")
            .services("rgw")
            .flags("startup")
            .about("client secret for the console's login; empty for a public client");
    public static final Setting<String> RGW_OIDC_CONSOLE_URL = ALL.text("rgw_oidc_console_url", "")
            .services("rgw")
            .flags("startup")
            .about("address of the console in browsers, if a proxy is in front of it");
    public static final Setting<String> RGW_OIDC_ISSUER = ALL.text("rgw_oidc_issuer", "")
            .services("rgw")
            .flags("startup")
            .about("URL of the OIDC provider whose tokens name policies; empty for none");
    public static final Setting<String> RGW_OIDC_POLICY_CLAIM = ALL.text("rgw_oidc_policy_claim", "policy")
            .services("rgw")
            .flags("startup")
            .about("claim that names a user's policies; dots lead into nested claims");
    public static final Setting<String> RGW_OIDC_SCOPES = ALL.text("rgw_oidc_scopes", "openid profile email")
            .services("rgw")
            .flags("startup")
            .about("scopes that the console's login asks for");
    public static final Setting<Long> RGW_OPS_LOG_DATA_BACKLOG = ALL.integer("rgw_ops_log_data_backlog", SIZE, 5L << 20)
            .services("rgw")
            .seeAlso("rgw_enable_ops_log")
            .about("size of the unwritten lines of the ops log from which further ones are dropped");
    public static final Setting<String> RGW_OPS_LOG_FILE_PATH = ALL.text("rgw_ops_log_file_path", "")
            .services("rgw")
            .seeAlso("rgw_enable_ops_log")
            .about("file of the ops log; standard output if empty");
    public static final Setting<Duration> RGW_PACK_DELAY = ALL.seconds("rgw_pack_delay", INT, 5)
            .min("0")
            .max("86400")
            .services("rgw")
            .flags("startup")
            .about("seconds for which a small object waits in the index for others to fill its pack");
    public static final Setting<Duration> RGW_PACK_ERASE_WITHIN = ALL.seconds("rgw_pack_erase_within", INT, 604_800)
            .min("1")
            .max("31536000")
            .services("rgw")
            .flags("startup")
            .about("seconds within which the bytes of a deleted object leave a pack that is not sparse");
    public static final Setting<Long> RGW_PACK_MAX_BACKLOG = ALL.integer("rgw_pack_max_backlog", SIZE, 128L << 20)
            .min("65536")
            .max("1073741824")
            .services("rgw")
            .flags("startup")
            .about("size of the unpacked objects of a gateway and pool from which small uploads wait");
    public static final Setting<String> RGW_PROVISION_FILE = ALL.text("rgw_provision_file", "")
            .services("rgw")
            .effect(LOCAL)
            .about("YAML file with users, policies and buckets that the gateway applies at its start");
    public static final Setting<Long> RGW_REACTORS = ALL.integer("rgw_reactors", INT, 0)
            .min("0")
            .max("64")
            .services("rgw")
            .flags("startup")
            .about("threads that serve requests; 0 for one for each processor and each 256 MiB of heap");
    public static final Setting<String> RGW_REMOTE_ADDR_PARAM = ALL.text("rgw_remote_addr_param", "REMOTE_ADDR")
            .services("rgw")
            .seeAlso("rgw_enable_ops_log")
            .about("header in which a trusted proxy names the client's address");
    public static final Setting<Duration> RGW_REPLICATION_WARN_AGE = ALL.seconds("rgw_replication_warn_age", SECS, 900)
            .services("rgw")
            .flags("runtime")
            .effect(LIVE)
            .about("seconds for which the replication to a target may be stopped, failing or behind; 0 for no warning");
    public static final Setting<Long> RGW_SYNC_MAX_BYTES_PER_SEC = ALL.integer("rgw_sync_max_bytes_per_sec", INT, 0)
            .unit(OptionUnit.BYTES)
            .min("0")
            .services("rgw")
            .flags("startup")
            .seeAlso("rgw_sync_max_requests")
            .about("most bytes of objects that a gateway sends to each other zone in a second; 0 for no limit");
    public static final Setting<Long> RGW_SYNC_MAX_REQUESTS = ALL.integer("rgw_sync_max_requests", INT, 16)
            .min("1")
            .max("256")
            .services("rgw")
            .flags("startup")
            .seeAlso("rgw_sync_max_bytes_per_sec")
            .about("most requests with objects that a gateway sends to each other zone at a time");
    public static final Setting<Boolean> RGW_TRUST_FORWARDED_HTTPS = ALL.bool("rgw_trust_forwarded_https", false)
            .services("rgw")
            .seeAlso("rgw_crypt_require_ssl")
            .about("believe a proxy's header that says that the client has used TLS");
    public static final Setting<String> RGW_TRUSTED_PROXIES = ALL.networks("rgw_trusted_proxies", "127.0.0.0/8,::1/128")
            .services("rgw")
            .flags("startup")
            .seeAlso("rgw_remote_addr_param", "rgw_trust_forwarded_https")
            .about("networks of the proxies whose forwarding headers count, and that may reach a console without TLS");
    public static final Setting<Duration> RGW_USAGE_LOG_TICK_INTERVAL = ALL.seconds(
                    "rgw_usage_log_tick_interval", INT, 30)
            .services("rgw")
            .seeAlso("rgw_enable_usage_log", "rgw_usage_log_flush_threshold")
            .about("seconds between writes of the usage log");
    public static final Setting<Long> RGW_USER_DEFAULT_QUOTA_MAX_OBJECTS = ALL.integer(
                    "rgw_user_default_quota_max_objects", INT, -1)
            .level("basic")
            .services("rgw")
            .about("quota of objects for a new user; negative for none");
    public static final Setting<Long> RGW_USER_DEFAULT_QUOTA_MAX_SIZE = ALL.integer(
                    "rgw_user_default_quota_max_size", INT, -1)
            .unit(OptionUnit.BYTES)
            .level("basic")
            .services("rgw")
            .about("quota of bytes for a new user; negative for none");
    public static final Setting<Long> RGW_USER_MAX_BUCKETS = ALL.integer("rgw_user_max_buckets", INT, 1000)
            .level("basic")
            .services("rgw")
            .about("number of buckets that a new user may own");
    public static final Setting<Boolean> RGW_VERIFY_SSL = ALL.bool("rgw_verify_ssl", true)
            .services("rgw")
            .seeAlso("rgw_keystone_verify_ssl")
            .about("verify the TLS certificates of other zones");

    public static final Setting<String> RGW_ZONE = ALL.text("rgw_zone", "")
            .services("rgw")
            .seeAlso("rgw_zonegroup", "rgw_realm")
            .about("zone that the gateway must find in its store; empty for any");

    private RgwConf() {}
}
