package io.spirula.mon.daemon;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.auth.caps.MonCaps;
import io.spirula.common.command.Json;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.message.Command;
import io.spirula.common.message.CommandReply;
import io.spirula.common.message.mon.KvData;
import io.spirula.common.message.mon.LogEntry;
import io.spirula.common.message.mon.MonSubscribe;
import io.spirula.common.types.EntityName;
import io.spirula.common.types.Errno;
import io.spirula.it.support.Tier;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that no command gives a key more rights than its capabilities grant. */
class CommandRightsTest extends CommandRightsFixture<TestMonitor> {
    private static final List<String> RBD = List.of("mon", "profile rbd", "osd", "profile rbd pool=a");

    CommandRightsTest() {
        super(new TestMonitor());
    }

    @Test
    void aServiceThatIsNamedTwiceSatisfiesNoCondition() {
        atMonitor("allow *", key("client.x", RBD));
        Json change = command("auth caps")
                .put("entity", "client.x")
                .put("caps", List.of("mon", "profile a", "mon", "profile b"));
        assertThat(atMonitor("allow command 'auth caps' with caps_mon='profile b'", change))
                .isEqualTo(DENIED);
    }

    @Test
    void aBootstrapKeyNeitherCreatesNorReadsKeysBeyondItsProfile() {
        String caps = "profile bootstrap-rbd";
        assertThat(atMonitor(caps, key("client.x", RBD))).isZero();
        assertThat(atMonitor(caps, key("client.x", RBD))).isZero();
        List<String> more = List.of("mon", "profile rbd", "osd", "profile rbd pool=a", "mgr", "allow command none");
        assertThat(atMonitor(caps, key("client.y", more))).isEqualTo(DENIED);
        assertThat(atMonitor("allow *", key("client.y", more))).isZero();
        assertThat(atMonitor(caps, key("client.y", RBD))).isEqualTo(DENIED);
        assertThat(atMonitor("allow *", key("client.y", RBD))).isZero();
    }

    @Test
    void theOsdCapabilitiesOfABootstrappedKeyAreParsed() {
        List<String> unknown = List.of("mon", "profile rbd", "osd", "profile rbd-unknown");
        assertThat(atMonitor("profile bootstrap-rbd", key("client.x", unknown))).isEqualTo(DENIED);
    }

    private static Json blocklist(String address) {
        return command("osd blocklist").put("blocklistop", "add").put("addr", address);
    }

    @ParameterizedTest
    @ValueSource(strings = {"profile rbd", "profile simple-rados-client-with-blocklist"})
    void aClientBlocklistsSingleInstancesOnly(String caps) {
        assertThat(atMonitor(caps, blocklist("192.0.2.1:0/4000000000"))).isZero();
        assertThat(atMonitor(caps, blocklist("v1:[2001:db8::1]:0/7"))).isZero();
        assertThat(atMonitor(caps, blocklist("192.0.2.1"))).isEqualTo(DENIED);
        assertThat(atMonitor(caps, blocklist("192.0.2.1:0/4000").put("range", "range")))
                .isEqualTo(DENIED);
    }

    @Test
    void aClientCannotShortenAnEntryOfTheBlocklist() {
        atMonitor("allow *", blocklist("192.0.2.1:0/7"));
        var before = mon.daemon.osdmap().map().blocklist();
        assertThat(atMonitor("profile rbd", blocklist("192.0.2.1:0/7").put("expire", 3000.5)))
                .isZero();
        assertThat(mon.daemon.osdmap().map().blocklist()).isEqualTo(before);
    }

    @Test
    void theStoredDataOfTheDashboardNeedsTheRightsOfAuth() {
        String caps = "allow service config-key rw";
        String key = "mgr/dashboard/example";
        FakeConnection subscriber = new FakeConnection(NAME, caps, 9101);
        mon.monitor.dispatch(subscriber, new MonSubscribe(Map.of("kv:mgr/", new MonSubscribe.Item(0, false)), ""));
        assertThat(atMonitor(
                        "allow *", command("config-key set").put("key", key).put("val", "marker")))
                .isZero();
        for (String verb : List.of("get", "set", "put", "rm", "del")) {
            assertThat(atMonitor(caps, command("config-key " + verb).put("key", key)))
                    .isEqualTo(DENIED);
        }
        assertThat(ack(caps, command("config-key dump")).output().utf8()).doesNotContain("marker");
        assertThat(ack("allow *", command("config-key dump")).output().utf8()).contains("marker");
        assertThat(KvData.TYPE.encode(subscriber.last(KvData.class)).front().utf8())
                .doesNotContain("marker");
    }

    private String auditLog() {
        mon.pass(Duration.ofSeconds(2));
        return mon.output(text(command("log last").put("level", "debug").put("channel", "audit")));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "allow *"})
    void theAuditLogOmitsValuesThatMayBeSecret(String caps) {
        atMonitor(caps, command("config-key set").put("key", "k").put("val", "marker"));
        atMonitor(caps, command("config-key put").put("key", "k").put("val", "marker"));
        atMonitor(
                caps,
                command("config set")
                        .put("who", "osd")
                        .put("name", "crush_location")
                        .put("value", "marker"));
        atMonitor(caps, command("injectargs").put("injected_args", List.of("marker")));
        assertThat(auditLog()).contains(NAME.toString()).doesNotContain("marker");
    }

    @ParameterizedTest
    @ValueSource(strings = {LogEntry.AUDIT, LogEntry.CLUSTER})
    void debugEntriesPushNeitherWarningsNorChangesOutOfTheLog(String channel) {
        var log = mon.daemon.log();
        log.log(LogEntry.Level.WARN, "a warning");
        log.audit(LogEntry.Level.INFO, "a change");
        for (int second = 0; second < 120; second++) {
            for (int i = 0; i < 100; i++) {
                if (channel.equals(LogEntry.AUDIT)) {
                    log.audit(LogEntry.Level.DEBUG, "a detail");
                } else {
                    log.log(LogEntry.Level.DEBUG, "a detail");
                }
            }
            mon.pass(Duration.ofSeconds(1));
        }
        assertThat(log.last(20_000, 0, "*", MonCaps.ALL))
                .hasSizeBetween(1000, 1100)
                .extracting(LogEntry::text)
                .containsSubsequence("a warning", "a change", "a detail");
    }

    @Test
    void theAuditLogShortensALongCommandAndKeepsEachArgument() {
        atMonitor(
                "",
                command("osd pool rename").put("srcpool", "x".repeat(100_000)).put("destpool", "last"));
        assertThat(auditLog()).hasSizeLessThan(2000).contains("osd pool rename", "destpool=last", "access denied");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "auth_service_ticket_ttl",
                "osd_class_dir",
                "mon_lease",
                "mon_election_timeout",
                "mon_tick_interval",
                "mon_max_osd",
                "mon_max_pg_per_osd",
                "mds_allow_translated_addresses",
                "log_file",
                "rgw_crypt_s3_kms_encryption_keys",
                "mgr/dashboard/ssl",
                "new"
            })
    void onlyTuningNeedsLessThanTheRightsOfAuth(String name) {
        assertThat(atMonitor("allow rw", setting(name, "1"))).isEqualTo(DENIED);
        assertThat(atMonitor("allow command 'config set'", setting(name, "1"))).isEqualTo(DENIED);
        assertThat(atMonitor("allow rw", setting(name, "1").put("prefix", "config rm")))
                .isEqualTo(DENIED);
        assertThat(atMonitor("allow command 'config set' with name='" + name + "'", setting(name, "1")))
                .isNotEqualTo(DENIED);
        assertThat(atMonitor("allow rw", setting("osd_max_backfills", "2"))).isZero();
    }

    @Test
    void aDefaultNumberOfPgsIsCheckedLikeAGivenOne() {
        atMonitor("allow rw", setting("osd_pool_default_pgp_num", "4294967295").put("who", "mon"));
        assertThat(atMonitor("allow rw", command("osd pool create").put("pool", "p")))
                .isEqualTo(-Errno.ERANGE);
    }

    @Test
    void creatingAnOsdWithItsKeyNeedsMoreThanTheRightToWrite() {
        Json create = command("osd new").put("uuid", "aaaaaaaa-0000-4000-8000-000000000001");
        Map.of("allow rw", DENIED, "profile bootstrap-osd", 0)
                .forEach((caps, result) -> assertThat(
                                mon.command(new FakeConnection(NAME, caps, 9100), text(create), Bytes.of("{}"))
                                        .result())
                        .isEqualTo(result));
        assertThat(atMonitor("profile osd", create)).isZero();
    }

    @Test
    @Tag(Tier.CI)
    void aClientBlocklistsNoDaemonAndOnlySoManyClientsForSoLong() {
        assertThat(atMonitor("profile rbd", blocklist("192.0.2.1:6800/7"))).isEqualTo(DENIED);
        assertThat(atMonitor("profile rbd", blocklist("192.0.2.1:0/7").put("expire", 1e8 + 0.5)))
                .isEqualTo(DENIED);
        FakeConnection c = new FakeConnection(NAME, "profile rbd", 9100);
        for (int i = 1; i <= 1001; i++) {
            assertThat(mon.command(c, text(blocklist("192.0.2.1:0/" + i)), Bytes.EMPTY)
                            .result())
                    .isEqualTo(i <= 1000 ? 0 : -Errno.EDQUOT);
            mon.pass(Duration.ofMillis(100));
        }
        FakeConnection other = new FakeConnection(EntityName.client("other"), "profile rbd", 9101);
        assertThat(mon.command(other, text(blocklist("192.0.2.2:0/1")), Bytes.EMPTY)
                        .result())
                .isZero();
        mon.pass(Duration.ofHours(1));
        assertThat(atMonitor("profile rbd", blocklist("192.0.2.3:0/1"))).isZero();
    }

    @ParameterizedTest
    @ValueSource(strings = {"rename", "application set", "application rm", "application disable", "application enable"})
    void theNamesAndTagsThatCapabilitiesReferToNeedMoreThanTheRightToWrite(String verb) {
        Json change = command("osd pool " + verb).put("yes_i_really_mean_it", true);
        assertThat(atMonitor("allow rw", change)).isEqualTo(DENIED);
        assertThat(atMonitor("allow command 'osd pool " + verb + "'", change)).isNotEqualTo(DENIED);
        assertThat(atMonitor("allow rw", command("osd pool application enable")))
                .isNotEqualTo(DENIED);
    }

    private static Json fsKey(String entity, String... grants) {
        return command("fs authorize")
                .put("filesystem", "all")
                .put("entity", entity)
                .put("caps", List.of(grants));
    }

    @ParameterizedTest
    @ValueSource(strings = {"mon.x", "osd.7", "mds.x", "mgr.x", "client.fs-volumes", "client.rgw", "client.rgw.x"})
    void theRightToAuthorizeForFileSystemsCreatesNoKeyOfADaemon(String entity) {
        String caps = "allow command 'fs authorize'";
        assertThat(atMonitor(caps, fsKey(entity, "/", "r"))).isEqualTo(DENIED);
        assertThat(atMonitor(caps, fsKey("client.x", "/", "r"))).isZero();
        assertThat(atMonitor("allow *", fsKey(entity, "/", "r"))).isZero();
    }

    @Test
    void theRightToAuthorizeForFileSystemsShowsNoKeyThatPermitsMore() {
        String caps = "allow command 'fs authorize'";
        List<String> more =
                List.of("mon", "allow r", "osd", "allow r tag cephfs data=all", "mds", "allow r", "mgr", "allow *");
        atMonitor("allow *", key("client.more", more));
        assertThat(atMonitor(caps, fsKey("client.more", "/", "r"))).isEqualTo(DENIED);
        assertThat(atMonitor("allow *", fsKey("client.more", "/", "r"))).isZero();
        assertThat(atMonitor(caps, fsKey("client.x", "/", "r"))).isZero();
        assertThat(atMonitor(caps, fsKey("client.x", "/", "r"))).isZero();
    }

    @Test
    void aPathAddsNoGrantToAKey() {
        assertThat(atMonitor("allow *", fsKey("client.x", "/a, allow rw", "r"))).isZero();
        assertThat(mon.daemon.auth().caps(EntityName.client("x"), "mds")).isEqualTo("allow r path=\"/a, allow rw\"");
        assertThat(atMonitor("allow *", fsKey("client.y", "\"/a b\"", "r"))).isZero();
        assertThat(atMonitor("allow *", fsKey("client.z", "/a\", allow rw path=\"/b", "r")))
                .isEqualTo(-Errno.EINVAL);
    }

    @Test
    void aMisspelledRootSquashIsRefused() {
        assertThat(atMonitor("allow *", fsKey("client.x", "/", "rw", "root-squash")))
                .isEqualTo(-Errno.EINVAL);
    }

    @ParameterizedTest
    @ValueSource(strings = {"rgw", "rgw.x", "s3", "s3.x"})
    void aKeyThatWouldReceiveTheSecretsOfAGatewayNeedsTheRightsOfAuth(String id) {
        atMonitor(
                "allow *", setting("rgw_crypt_s3_kms_encryption_keys", "marker").put("who", "client.s3"));
        atMonitor(
                "allow *", setting("rgw_crypt_s3_kms_encryption_keys", "shared").put("who", "client"));
        assertThat(atMonitor("profile bootstrap-rbd", key("client." + id, RBD))).isEqualTo(DENIED);
        assertThat(atMonitor("allow command 'fs authorize'", fsKey("client." + id, "/", "r")))
                .isEqualTo(DENIED);
        assertThat(atMonitor("profile bootstrap-rbd", key("client.s3x", RBD))).isZero();
        assertThat(atMonitor(
                        "profile bootstrap-rgw", key("client.rgw.a", List.of("mon", "allow rw", "osd", "allow rwx"))))
                .isZero();
        assertThat(atMonitor("allow *", key("client." + id, RBD))).isZero();
    }

    @Test
    void anOptionThatIsRefusedIsNeitherAssimilatedNorInjected() {
        Bytes file = Bytes.of("[global]\nlog_to_syslog = true\n");
        assertThat(mon.command(mon.admin, text(command("config assimilate-conf")), file)
                        .text())
                .contains("forward the log file");
        assertThat(mon.output(text(command("config dump")))).doesNotContain("log_to_syslog");
        Json inject = command("injectargs").put("injected_args", List.of("--log_to_syslog=true"));
        mon.monitor.dispatch(mon.admin, new Command(1, TestMonitor.FSID, List.of(text(inject)), Bytes.EMPTY));
        assertThat(mon.admin.last(CommandReply.class).text()).contains("forward the log file");
    }

    @Test
    void aGatewayCreatesAndTagsOnlyItsStandardPools() {
        for (String pool : List.of("default.rgw.control", "other")) {
            int expected = pool.equals("other") ? DENIED : 0;
            assertThat(atMonitor("profile rgw", onPool("create", pool).put("pg_num", 4096)))
                    .isEqualTo(DENIED);
            assertThat(atMonitor(
                            "profile rgw",
                            onPool("create", pool).put("pg_num", 8).put("bulk", true)))
                    .isEqualTo(DENIED);
            assertThat(atMonitor("profile rgw", onPool("create", pool).put("pg_num", 8)))
                    .isEqualTo(expected);
            assertThat(atMonitor("allow *", onPool("create", pool).put("pg_num", 8)))
                    .isZero();
            Json enable = onPool("application enable", pool).put("app", "rgw");
            assertThat(atMonitor("profile rgw", enable)).isEqualTo(expected);
            assertThat(atMonitor("profile rgw", enable.put("yes_i_really_mean_it", true)))
                    .isEqualTo(DENIED);
            assertThat(atMonitor(
                            "profile rgw",
                            onPool("application set", pool)
                                    .put("app", "rgw")
                                    .put("key", "data_pool")
                                    .put("value", "cold")))
                    .isEqualTo(expected);
        }
    }

    @Test
    void aGatewayProtectsOnlyPoolsOfItsApplicationAndBlocklistsNobody() {
        atMonitor("allow *", onPool("create", "cold").put("pg_num", 1));
        Json protect = onPool("set", "cold").put("var", "nodelete").put("val", "true");
        assertThat(atMonitor("profile rgw", protect)).isEqualTo(DENIED);
        assertThat(atMonitor("profile rgw, allow rw", protect)).isZero();
        atMonitor("allow *", onPool("application enable", "cold").put("app", "rgw"));
        assertThat(atMonitor("profile rgw", protect)).isZero();
        assertThat(atMonitor(
                        "profile rgw",
                        onPool("set", "cold").put("var", "nodelete").put("val", "false")))
                .isEqualTo(DENIED);
        assertThat(atMonitor("profile rgw", blocklist("192.0.2.1:0/7"))).isEqualTo(DENIED);
    }

    private static Json onPool(String verb, String pool) {
        return command("osd pool " + verb).put("pool", pool);
    }
}
