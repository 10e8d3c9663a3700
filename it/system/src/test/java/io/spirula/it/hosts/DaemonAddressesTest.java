package io.spirula.it.hosts;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.it.interop.Shell;
import io.spirula.it.interop.VstartCluster;
import io.spirula.it.support.Prerequisites;
import io.spirula.it.support.Tier;
import io.spirula.it.tier.SystemTest;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests which addresses daemons take, each time on a host that is a network namespace of its own. */
@SystemTest
class DaemonAddressesTest {
    private static final String HOST = """
        set -e
        cd "$HOME"
        trap '[ $? = 0 ] || tail -n 20 ./*.log >&2' EXIT
        await() { for _ in $(seq 1200); do "$@" && return; sleep 0.2; done; return 1; }
        ip link add eth0 type veth peer name eth1
        for link in lo eth0 eth1; do ip link set $link up; done
        """;

    @TempDir
    Path home;

    @BeforeAll
    static void prerequisites() {
        Prerequisites.root();
        Prerequisites.installed("iproute2", "ip");
        Prerequisites.installed("curl", "curl");
        Prerequisites.installed("ceph-common", "/usr/bin/rados");
    }

    /** Runs a script. Its daemons end with their namespace of processes. */
    private String onHost(String script) {
        return new Shell(Map.of("HOME", home.toString(), "BIN", VstartCluster.BIN.toString()))
                .run("unshare", "--net", "--pid", "--mount-proc", "--kill-child", "bash", "-c", HOST + script)
                .ok()
                .out();
    }

    /** The monitor is on loopback, so that the route to it does not reveal the own address. */
    @ParameterizedTest
    @CsvSource({
        "192.0.2.0/24, 192.0.2.7/24, 192.0.2.200/32 192.0.2.3/24, '', 192.0.2.7",
        "2001:db8::/64, 2001:db8::7/64, 2001:db8::200/64 2001:db8::3/64 2001:db8::a1/64, nodad, [2001:db8::7]"
    })
    @Tag(Tier.CI)
    void anOsdTakesTheHostsOwnAddressAndServesUpstreamCeph(
            String network, String own, String floating, String flag, String host) {
        String osd = onHost("""
            for address in %s %s; do ip address add $address dev eth0 %s; done
            export CEPH_CONF=$HOME/ceph.conf
            cat > ceph.conf << END
            [global]
            fsid = 5e1f6b0c-58d4-4c0e-9d4b-3f1a2b7c9e10
            mon_host = [v2:%s:3300]
            cluster_network = %s
            public_network = %5$s
            auth_cluster_required = none
            auth_service_required = none
            auth_client_required = none
            ms_mon_client_mode = crc
            osd_pool_default_size = 1
            run_dir = $HOME
            log_file = $HOME/\\$name.log
            crash_dir = $HOME/crash
            mon_data = $HOME/mon
            osd_data = $HOME/osd
            END
            uuid=0c7d9a52-3b1e-4f68-8a40-6d2e5c1b7f93
            mkdir osd
            $BIN/ceph-mon -i a --mkfs --public-addr %4$s:3300 >&2
            $BIN/ceph-mon -i a -f >&2 &
            $BIN/ceph osd new $uuid >&2
            $BIN/ceph-osd -i 0 --mkfs --osd-uuid $uuid >&2
            $BIN/ceph-osd -i 0 -f >&2 &
            $BIN/ceph osd pool create p 1 >&2
            /usr/bin/rados -p p put o ceph.conf
            /usr/bin/rados -p p get o - | cmp - ceph.conf
            $BIN/ceph osd dump | grep '^osd.0 up'
            """.formatted(own, floating, flag, flag.isEmpty() ? "127.0.0.1" : "[::1]", network));

        assertThat(osd.split(" "))
                .filteredOn(word -> word.contains("v2:"))
                .hasSize(2)
                .allMatch(address -> address.contains("v2:" + host + ":"));
    }

    /** The OSD runs all the time, so it must look the names up again. One of them never has an address. */
    @Test
    @Tag(Tier.Nightly.MOVES)
    void threeMonitorsFollowTheirNamesToNewAddresses() {
        String out = onHost("""
            export CEPH_CONF=$HOME/ceph.conf
            cat > ceph.conf << END
            [global]
            fsid = 5e1f6b0c-58d4-4c0e-9d4b-3f1a2b7c9e10
            mon_host = a.test:3301,b.test:3302,c.test:3303
            keyring = $HOME/keyring
            osd_pool_default_size = 1
            run_dir = $HOME
            log_file = $HOME/\\$name.log
            crash_dir = $HOME/crash
            mon_data = $HOME/\\$name
            osd_data = $HOME/osd
            END
            ceph-authtool keyring -C -g -n mon. --cap mon 'allow *' >&2
            for key in client.admin osd.0; do
                ceph-authtool keyring -g -n $key --cap mon 'allow *' --cap osd 'allow *' --cap mgr 'allow *'
            done
            echo 'hosts: files' > nsswitch.conf
            touch hosts
            for file in hosts nsswitch.conf; do mount --bind $file /etc/$file; done
            names() { printf '%s\\n' "$1.1 a.test" "$1.2 b.test" "$1.3 c.test" > hosts; }
            addresses() { for last in 1 2 3; do ip address $1 $2.$last/32 dev eth0; done; }
            start() { for name in a b c; do $BIN/ceph-mon -i $name -f >&2 & monitors+=($!); done; }

            addresses add 192.0.2
            names 192.0.2
            # The name of mon.a gives the address that it listens on, and is not a fourth monitor. It starts
            # without these options, and so is the first to move.
            $BIN/ceph-mon -i a --mkfs --public-addr 203.0.113.1:3301 --public-bind-addr 192.0.2.1:3301 >&2 &
            $BIN/ceph-mon -i b --mkfs --public-addr b.test:3302 >&2 &
            $BIN/ceph-mon -i c --mkfs --public-addr c.test:3303 >&2 &
            wait
            start
            uuid=0c7d9a52-3b1e-4f68-8a40-6d2e5c1b7f93
            mkdir osd
            /usr/bin/ceph osd new $uuid >&2
            $BIN/ceph-osd -i 0 --mkfs --osd-uuid $uuid >&2
            ip address add 203.0.113.9/32 dev eth0
            $BIN/ceph-osd -i 0 -f --public-addr 203.0.113.9 --mon-host gone.test,a.test:3301,b.test:3302 >&2 &
            /usr/bin/ceph osd pool create before 1 >&2
            /usr/bin/rados -p before put o ceph.conf

            kill -9 "${monitors[@]}"
            wait "${monitors[@]}" || true
            addresses del 192.0.2
            addresses add 198.51.100
            : > hosts
            start
            for name in a b c; do await grep -q 'waits for the DNS' mon.$name.log; done
            names 198.51.100
            /usr/bin/ceph osd pool create after 1 >&2
            /usr/bin/rados -p after put o ceph.conf
            /usr/bin/rados -p before get o - | cmp - ceph.conf
            committed() {
                epoch=$(/usr/bin/ceph mon dump | sed -n 's/^epoch //p')
                /usr/bin/ceph mon dump $epoch | grep '^[0-9]: ' > map && [ "$(grep -c 198.51.100 map)" = 3 ]
            }
            await committed
            cat map
            """);

        assertThat(out.lines())
                .containsExactly(
                        "0: v2:198.51.100.1:3301/0 mon.a",
                        "1: v2:198.51.100.2:3302/0 mon.b",
                        "2: v2:198.51.100.3:3303/0 mon.c");
    }

    @Test
    @Tag(Tier.CI)
    void aServerRunsOnAHostWithoutIpv4() {
        String out = onHost("""
            for address in 2001:db8::7 2001:db8::200; do ip address add $address/64 dev eth0 nodad; done
            mkdir disk
            RGW_ACCESS_KEY=root RGW_SECRET_KEY=root-secret $BIN/spirula server disk > server.log 2>&1 &
            await grep -qs 'S3 endpoint' server.log
            s3() {
              curl -fsSg --noproxy '*' --aws-sigv4 aws:amz:default:s3 -u root:root-secret \\
                -H 'x-amz-content-sha256: UNSIGNED-PAYLOAD' "http://[2001:db8::7]:7480/$1" "${@:2}"
            }
            s3 bucket -X PUT
            s3 bucket/key -X PUT -d 'stored over IPv6'
            s3 bucket/key
            /usr/bin/rados -c disk/ceph.conf -p rbd put o server.log
            cat disk/ceph.conf server.log
            """);

        assertThat(out)
                .contains("stored over IPv6", "mon_host = [v2:[2001:db8::7]:7482]", "http://[2001:db8::7]:7480")
                .doesNotContain("2001:db8::200");
    }
}
