package io.spirula.rgw.s3;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.types.Uuid;
import io.spirula.rgw.s3.S3Fixture.Answer;
import io.spirula.rgw.storage.User;
import io.spirula.rgw.storage.UserSettingNames;
import io.spirula.rgw.zone.RealmMembership;
import io.spirula.rgw.zone.SyncBacklog;
import io.spirula.rgw.zone.SyncStatus;
import io.spirula.rgw.zone.ZoneConfigStore;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The expected documents and errors are those of upstream Ceph 16.2.15. */
class AdminApiTest {
    private static final String NO_QUOTA =
            "{\"enabled\":false,\"check_on_raw\":false,\"max_size\":-1,\"max_size_kb\":0,\"max_objects\":-1}";

    private final S3Fixture s3 = new S3Fixture();

    @BeforeEach
    void addAdministrators() {
        grant(s3.user("root"), "users", "buckets", "usage", "metadata", "zone", "ratelimit", "accounts");
        User reader = s3.user("reader");
        s3.gateway
                .users()
                .replace(reader, reader.withSetting(UserSettingNames.CAPABILITY + "users", "read"))
                .join();
    }

    private void grant(User user, String... types) {
        User changed = user;
        for (String type : types) {
            changed = changed.withSetting(UserSettingNames.CAPABILITY + type, "*");
        }
        s3.gateway.users().replace(user, changed).join();
    }

    private Answer send(String method, String target) {
        return s3.sendAs("root", method, target, "");
    }

    private static String quoted(String text) {
        return text.replace('\'', '"');
    }

    @Test
    void aUserIsCreatedAndReturned() {
        Answer created = send(
                "PUT",
                "/admin/user?uid=zw&display-name=zw&access-key=ZW&secret-key=ZW-secret&max-buckets=7"
                        + "&user-caps=usage%3Dread&email=z%40w");
        assertThat(created.body())
                .isEqualTo(quoted("{'tenant':'','user_id':'zw','display_name':'zw','email':'z@w','suspended':0,"
                        + "'max_buckets':7,'subusers':[],'keys':[{'user':'zw','access_key':'ZW','secret_key':'ZW-secret'}],"
                        + "'swift_keys':[],'caps':[{'type':'usage','perm':'read'}],'op_mask':'read, write, delete',"
                        + "'system':'false','admin':'false','default_placement':'','default_storage_class':'',"
                        + "'placement_tags':[],'bucket_quota':" + NO_QUOTA + ",'user_quota':" + NO_QUOTA
                        + ",'temp_url_keys':[],'type':'rgw','mfa_ids':[]}"));
        assertThat(send("GET", "/admin/user?uid=zw").body()).isEqualTo(created.body());
        assertThat(send("GET", "/admin/user?uid=zw&format=xml").body())
                .startsWith(
                        "<?xml version=\"1.0\" encoding=\"UTF-8\"?><user_info><tenant></tenant><user_id>zw</user_id>");
    }

    @ParameterizedTest
    @CsvSource({
        "root, GET, /admin/user?uid=nobody, 404, NoSuchUser",
        "root, GET, /admin/user, 400, InvalidArgument",
        "root, PUT, /admin/user?uid=x, 400, InvalidArgument",
        "root, PUT, /admin/user?uid=alice&display-name=a, 409, UserAlreadyExists",
        "root, PUT, /admin/user?uid=x&display-name=x&access-key=alice&secret-key=s-secret, 409, KeyExists",
        "root, POST, /admin/user?uid=nobody&display-name=x, 404, NoSuchUser",
        "root, PUT, /admin/user?key&uid=nobody&access-key=k&secret-key=s-secret, 404, NoSuchUser",
        "root, DELETE, /admin/user?key&uid=alice&access-key=missing, 403, InvalidAccessKeyId",
        "root, PUT, /admin/user?uid=x&display-name=x&system=true, 400, InvalidArgument",
        "root, POST, /admin/user?uid=root&admin=true, 400, InvalidArgument",
        "root, DELETE, /admin/user?uid=nobody, 404, NoSuchUser",
        "root, DELETE, /admin/user?uid=alice, 409, BucketAlreadyExists",
        "root, PUT, /admin/user?caps&uid=alice&user-caps=bad%3Dwrite, 400, InvalidCapability",
        "root, GET, /admin/user?quota&uid=alice&quota-type=frob, 400, InvalidArgument",
        "root, GET, /admin/bucket?bucket=missing, 404, NoSuchBucket",
        "root, DELETE, /admin/bucket?bucket=missing, 404, NoSuchBucket",
        "root, DELETE, /admin/bucket?bucket=full, 409, BucketNotEmpty",
        "root, PUT, /admin/bucket?bucket=full&uid=nobody, 404, NoSuchKey",
        "root, POST, /admin/bucket?bucket=missing&uid=alice, 404, NoSuchKey",
        "root, DELETE, /admin/bucket?object=missing&bucket=full, 404, NoSuchKey",
        "root, GET, /admin/metadata/user?key=nobody, 404, NoSuchKey",
        "root, GET, /admin/frob, 405, MethodNotAllowed",
        "root, PATCH, /admin/user, 405, MethodNotAllowed",
        "reader, PUT, /admin/user?uid=x&display-name=x, 403, AccessDenied",
        "reader, GET, /admin/bucket, 403, AccessDenied",
        "reader, GET, /admin/replication, 403, AccessDenied",
        "root, PUT, /admin/replication, 405, MethodNotAllowed",
        "root, GET, /admin/replication?max-entries=-1, 400, InvalidArgument",
        "reader, GET, /admin/sync, 403, AccessDenied",
        "reader, GET, /admin/encryption, 403, AccessDenied",
        "reader, GET, /admin/usage, 403, AccessDenied",
        "alice, GET, /admin/user?uid=alice, 403, AccessDenied",
        "'', GET, /admin/user?uid=alice, 403, AccessDenied",
    })
    void errorsHaveCephsCodes(String user, String method, String target, int status, String code) {
        s3.send("PUT", "/full");
        s3.send("PUT", "/full/key");
        Answer answer = s3.sendAs(user, method, target, "");
        assertThat(answer.status()).isEqualTo(status);
        assertThat(answer.body()).startsWith("{\"Code\":\"" + code + "\",");
    }

    @Test
    void keysSubusersAndCapabilitiesAreReturnedAsLists() {
        assertThat(send("PUT", "/admin/user?key&uid=bob&access-key=B2&secret-key=S2-secret")
                        .body())
                .isEqualTo(quoted("[{'user':'bob','access_key':'B2','secret_key':'S2-secret'},"
                        + "{'user':'bob','access_key':'bob','secret_key':'secret-of-bob'}]"));
        assertThat(send("PUT", "/admin/user?subuser&uid=bob&subuser=bob%3As&access=full")
                        .body())
                .isEqualTo(quoted("[{'id':'bob:s','permissions':'full-control'}]"));
        assertThat(send("PUT", "/admin/user?caps&uid=bob&user-caps=users%3D%2A%3Bbuckets%3Dread")
                        .body())
                .isEqualTo(quoted("[{'type':'buckets','perm':'read'},{'type':'users','perm':'*'}]"));
        assertThat(send("DELETE", "/admin/user?caps&uid=bob&user-caps=users%3Dwrite")
                        .body())
                .isEqualTo(quoted("[{'type':'buckets','perm':'read'},{'type':'users','perm':'read'}]"));
    }

    @Test
    void quotasAreSetByParametersOrByTheBody() {
        send("PUT", "/admin/user?quota&uid=bob&quota-type=user&max-size-kb=100&max-objects=5&enabled=true");
        s3.sendAs(
                "root",
                "PUT",
                "/admin/user?quota&uid=bob&quota-type=bucket",
                quoted("{'enabled':true,'max_size_kb':2048,'max_objects':9}"));
        assertThat(send("GET", "/admin/user?quota&uid=bob").body())
                .isEqualTo(quoted("{'bucket_quota':{'enabled':true,'check_on_raw':false,'max_size':2097152,"
                        + "'max_size_kb':2048,'max_objects':9},'user_quota':{'enabled':true,'check_on_raw':false,"
                        + "'max_size':102400,'max_size_kb':100,'max_objects':5}}"));
        assertThat(s3.sendAs("root", "PUT", "/admin/user?quota&uid=bob&quota-type=user", "{bad")
                        .status())
                .isEqualTo(400);
    }

    @Test
    void aQuotaTakesASizeWithAUnitAndRefusesOtherText() {
        String target = "/admin/user?quota&uid=reader&quota-type=user";
        send("PUT", target + "&max-size=1.5K&enabled=on");
        assertThat(send("GET", target).body()).contains(quoted("'enabled':true"), quoted("'max_size':1536,"));
        s3.sendAs("root", "PUT", target, quoted("{'enabled':'yes','max_size':'1 MiB'}"));
        assertThat(s3.sendAs("root", "PUT", target, quoted("{'max_size':'much'}"))
                        .status())
                .isEqualTo(400);
        assertThat(send("GET", target).body()).contains(quoted("'enabled':true"), quoted("'max_size':1048576,"));
    }

    @Test
    void bucketsMoveToOtherUsers() {
        s3.send("PUT", "/shop");
        s3.sendAs("alice", "PUT", "/shop/key", "hello");
        assertThat(send("GET", "/admin/bucket?uid=alice").body()).isEqualTo("[\"shop\"]");
        assertThat(send("GET", "/admin/bucket?bucket=shop").body())
                .contains(quoted("'owner':'alice'"), quoted("'num_objects':1"), quoted("'size_actual':4096"));
        assertThat(send("PUT", "/admin/bucket?uid=bob&bucket=shop&new-bucket-name=store")
                        .status())
                .isEqualTo(200);
        assertThat(send("GET", "/admin/bucket?uid=alice").body()).isEqualTo("[]");
        assertThat(s3.sendAs("bob", "GET", "/store", "").status()).isEqualTo(200);
        assertThat(s3.sendAs("alice", "GET", "/store", "").status()).isEqualTo(403);
        assertThat(send("DELETE", "/admin/bucket?bucket=store&purge-objects=true")
                        .status())
                .isEqualTo(200);
        assertThat(send("GET", "/admin/bucket").body()).isEqualTo("[]");
    }

    @Test
    void removedDataIncludesVersionsAndUploads() {
        s3.send("PUT", "/old");
        s3.sendAs(
                "alice",
                "PUT",
                "/old?versioning",
                "<VersioningConfiguration><Status>Enabled</Status></VersioningConfiguration>");
        for (int i = 0; i < 3; i++) {
            s3.sendAs("alice", "PUT", "/old/key", "x");
        }
        s3.send("DELETE", "/old/key");
        s3.sendAs("alice", "POST", "/old/part?uploads", "");
        assertThat(send("DELETE", "/admin/user?uid=alice&purge-data=true").status())
                .isEqualTo(200);
        assertThat(send("GET", "/admin/user?list").body())
                .isEqualTo(quoted("{'keys':['bob','reader','root'],'truncated':false,'count':3}"));
        assertThat(send("GET", "/admin/bucket").body()).isEqualTo("[]");
    }

    @Test
    void listsOfNamesHavePages() {
        assertThat(send("GET", "/admin/metadata").body())
                .isEqualTo(quoted("['bucket','bucket.instance','otp','user']"));
        assertThat(send("GET", "/admin/metadata/user?max-entries=3").body())
                .isEqualTo(quoted("{'keys':['alice','bob','reader'],'truncated':'true','count':3,'marker':'reader'}"));
        assertThat(send("GET", "/admin/metadata/user?max-entries=3&marker=reader")
                        .body())
                .isEqualTo(quoted("{'keys':['root'],'truncated':'false','count':1}"));
    }

    @Test
    void listsContinueAfterANameThatWasRemoved() {
        List.of("old", "old-2", "shop").forEach(name -> s3.send("PUT", "/" + name));
        send("DELETE", "/admin/bucket?bucket=old");
        send("DELETE", "/admin/user?uid=bob");
        assertThat(send("GET", "/admin/metadata/user?max-entries=1&marker=bob").body())
                .isEqualTo(quoted("{'keys':['reader'],'truncated':'true','count':1,'marker':'reader'}"));
        assertThat(send("GET", "/admin/user?list&max-entries=9&marker=bob").body())
                .isEqualTo(quoted("{'keys':['reader','root'],'truncated':'false','count':2}"));
        assertThat(send("GET", "/admin/metadata/bucket?max-entries=9&marker=old")
                        .body())
                .isEqualTo(quoted("{'keys':['old-2','shop'],'truncated':'false','count':2}"));
        assertThat(send("GET", "/admin/metadata/bucket.instance?max-entries=1&marker=old%3Ad0")
                        .body())
                .startsWith(quoted("{'keys':['old-2:"));
    }

    @Test
    void aSubusersKeyAllowsNoMoreThanItsAccess() {
        s3.send("PUT", "/shop");
        send(
                "PUT",
                "/admin/user?subuser&uid=alice&subuser=alice%3Ar&access=read&key-type=s3&access-key=sub"
                        + "&secret-key=secret-of-sub");
        assertThat(s3.sendAs("sub", "GET", "/shop", "").status()).isEqualTo(200);
        assertThat(s3.sendAs("sub", "PUT", "/shop/key", "x").status()).isEqualTo(403);
        send("POST", "/admin/user?subuser&uid=alice&subuser=alice%3Ar&access=readwrite");
        assertThat(s3.sendAs("sub", "PUT", "/shop/key", "x").status()).isEqualTo(200);
    }

    @Test
    void anAdministratorMayUseAllBuckets() {
        s3.send("PUT", "/shop");
        assertThat(s3.sendAs("bob", "GET", "/shop", "").status()).isEqualTo(403);
        User bob = s3.gateway.users().find("bob").join();
        s3.gateway
                .users()
                .replace(bob, bob.withSetting(UserSettingNames.ADMIN, "true"))
                .join();
        assertThat(s3.sendAs("bob", "GET", "/shop", "").status()).isEqualTo(200);
    }

    @Test
    void aSubuserWithoutFullControlCannotGainRights() {
        s3.send("PUT", "/own");
        send(
                "PUT",
                "/admin/user?subuser&uid=alice&subuser=w&access=write&key-type=s3&access-key=w&secret-key=secret-of-w");
        assertThat(s3.sendAs("w", "PUT", "/own/a", "a").status()).isEqualTo(200);
        assertThat(s3.sendAs("w", "DELETE", "/own?policy", "").status()).isEqualTo(403);
        assertThat(s3.sendAs("w", "POST", "/", "Action=GetSessionToken").status())
                .isEqualTo(403);
    }

    @Test
    void theBucketsOfASuspendedUserAreClosed() {
        s3.send("PUT", "/public", "x-amz-acl", "public-read");
        send("POST", "/admin/user?uid=alice&suspended=true");
        for (String user : new String[] {"alice", "bob", ""}) {
            assertThat(s3.sendAs(user, "GET", "/public", "").code()).isEqualTo("UserSuspended");
        }
        send("POST", "/admin/user?uid=alice&suspended=false");
        assertThat(s3.sendAs("", "GET", "/public", "").status()).isEqualTo(200);
    }

    @Test
    void noUserOwnsWhatAnonymousSendersStore() {
        assertThat(send("PUT", "/admin/user?uid=anonymous&display-name=A").status())
                .isEqualTo(400);
    }

    @Test
    void theRootUserOfANewAccountCreatesUsers() {
        String id = "RGW00000000000000007";
        assertThat(s3.sendAs("reader", "POST", "/admin/account?name=team", "").status())
                .isEqualTo(403);
        assertThat(send("POST", "/admin/account?name=team&id=" + id).status()).isEqualTo(200);
        assertThat(send("GET", "/admin/account?name=team").body()).contains(id);
        assertThat(send(
                                "PUT",
                                "/admin/user?uid=r&display-name=r&access-key=r&secret-key=secret-of-r"
                                        + "&account-root=true&account-id=" + id)
                        .body())
                .contains(id);
        assertThat(s3.sendAs("r", "POST", "/", "Action=CreateUser&UserName=carol")
                        .status())
                .isEqualTo(200);
        assertThat(send("DELETE", "/admin/account?id=" + id).status()).isEqualTo(409);
    }

    @Test
    void theZoneShowsItsStatusAndNotItsSecret() {
        ZoneConfigStore store = new ZoneConfigStore(s3.gateway.metadata().root());
        SyncBacklog backlog = new SyncBacklog(
                9_000, 2, 50, 4_000, 0, List.of(new SyncBacklog.BucketBacklog("photos", 2, 4_000, "")), List.of());
        store.put(ZoneConfigStore.SELF, new RealmMembership.ZoneIdentity("west", "SYNCKEY", "SYNCSECRET"))
                .join();
        store.put(
                        ZoneConfigStore.STATUS,
                        new SyncStatus(
                                "worker",
                                9_000,
                                0,
                                new TreeMap<>(),
                                List.of(new SyncStatus.PeerZoneSyncStatus("east", "", "", "", 0, 0, backlog))))
                .join();
        assertThat(send("GET", "/admin/sync").body())
                .contains(
                        quoted("'zones':[{'name':'east'"),
                        quoted("'behind_seconds':5"),
                        quoted("'buckets':[{'bucket':'photos'"));
        assertThat(send("GET", "/admin/config").body()).contains("SYNCKEY").doesNotContain("SYNCSECRET");
    }

    @Test
    void anAdministratorLearnsThatAnObjectIsMissing() {
        s3.send("PUT", "/shop");
        s3.gateway
                .users()
                .update("bob", bob -> bob.withSetting(UserSettingNames.ADMIN, "true"))
                .join();
        assertThat(s3.sendAs("bob", "GET", "/shop/missing", "").code()).isEqualTo("NoSuchKey");
    }

    @Test
    void aKeyThatIsStoredAsInactiveSignsNothing() {
        String key = "/admin/user?key&uid=bob&access-key=bob&secret-key=secret-of-bob";

        send("PUT", key + "&active=false");
        assertThat(s3.sendAs("bob", "GET", "/", "").code()).isEqualTo("InvalidAccessKeyId");

        send("PUT", key + "&active=true");
        assertThat(s3.sendAs("bob", "GET", "/", "").status()).isEqualTo(200);
    }

    /** The document is that of Ceph 20.2.4. */
    @Test
    void theInfoNamesTheClusterToThoseWhoMayReadIt() {
        grant(s3.user("rook"), "info");
        assertThat(s3.sendAs("rook", "GET", "/admin/info", "").body())
                .isEqualTo(quoted("{'info':{'storage_backends':[{'name':'standalone','cluster_id':''}]}}"));
        String fsid = "75d1938b-2949-4933-8386-fb2d1449ff03";
        s3.slow.cluster = Optional.of(Uuid.parse(fsid));
        assertThat(s3.sendAs("rook", "GET", "/admin/info?format=json", "").body())
                .isEqualTo(quoted("{'info':{'storage_backends':[{'name':'rados','cluster_id':'" + fsid + "'}]}}"));
        assertThat(s3.sendAs("rook", "PUT", "/admin/info", "").status()).isEqualTo(405);
        assertThat(send("GET", "/admin/info").status()).isEqualTo(403);
        assertThat(s3.sendAs("", "GET", "/admin/info", "").status()).isEqualTo(403);
    }
}
