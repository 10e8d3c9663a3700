package io.spirula.common.config;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ConfLinterTest {
    /** A valid file of 15 lines, in the shape that Proxmox writes, with a comment in Chinese. */
    private static final String VALID = """
        [global]\r
        \t auth client required = cephx
        \t fsid = 0f0e0d0c-0b0a-4908-8706-050403020100
        \t mon_host = 192.0.2.1 \\
            192.0.2.2
        \t osd_scrub_begin_hour = 2     #\u5f00\u59cb
        \t debug ms = 0/0
        [client]
        \t keyring = /etc/pve/priv/$cluster.$name.keyring
        [mon]

            [mon.node-a]
              host = node-a
              mon addr = 192.0.2.1:6789
              mon_allow_pool_delete = true
        """;

    @Test
    void aValidFileHasNone() {
        assertThat(CephConf.parse(VALID, "c").mistakes()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
        [gloabl]                        | did you mean [global]?
        [Global]                        | did you mean [global]?
        [ods.3]                         | did you mean [osd.3]?
        [osd 3]                         | did you mean [osd.3]?
        [mons]                          | did you mean [mon]?
        [storage]                       | write [global], a type such as [osd]
        mon hosts = 192.0.2.1           | did you mean mon_host?
        pubilc network = 192.0.2.0/24   | did you mean public_network?
        Mon-Host = 192.0.2.1            | did you mean mon_host?
        filestore xattr use omap = true | remove the line
        mon_memory_target = 3G          | -Xmx in SPIRULA_JAVA_OPTS
        ms_bind_ipv6 = enabled          | write true or false
        mon_osd_full_ratio = 0,9        | with a point
        osd_scrub_end_hour = 25         | write a whole number, at least 0, at most 23
        osd_max_object_size = much      | such as 4096 or 4G
        fsid = 0f0e0d0c                 | the 36 characters
        debug osd = high                | such as 5 or 1/5
        osd_op_queue = fifo             | wpq
        """)
    void aMistakeIsToldWithItsLineAndWhatToWrite(String line, String advice) {
        assertThat(CephConf.parse(VALID + line, "c").mistakes())
                .singleElement()
                .asString()
                .startsWith("c:16: ")
                .contains(advice);
    }

    @Test
    void aRepeatedSectionMayHideAValue() {
        assertThat(CephConf.parse(VALID + "[mon.node-a]\nhost = node-a\nmon addr = 192.0.2.9", "c")
                        .mistakes())
                .containsExactly("c:14: mon_addr is set again in line 18, which applies: remove one");
    }
}
