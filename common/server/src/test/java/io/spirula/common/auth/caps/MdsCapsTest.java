package io.spirula.common.auth.caps;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.encoding.Bytes;
import java.net.InetAddress;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MdsCapsTest {
    private static final Map<Character, Integer> ACCESS = Map.of(
            'r',
            MdsCaps.READ,
            'w',
            MdsCaps.WRITE,
            'p',
            MdsCaps.SET_VXATTR,
            's',
            MdsCaps.SNAPSHOT,
            'o',
            MdsCaps.CHOWN,
            'g',
            MdsCaps.CHGRP);

    /** The file belongs to 10:20 and has the mode 0640. The caller's group is its uid plus 10. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            allow *                                | /x     | 0  | wps | true
            allow                                  | /x     | 0  | wps | true
            allow r                                | /x     | 0  | w   | false
            allow rw                               | /x     | 0  | wp  | false
            allow rwp                              | /x     | 0  | wp  | true
            allow rwp                              | /x     | 0  | ws  | false
            allow rw path=/a                       | /a     | 0  | w   | true
            allow rw path=/a/                      | a/b    | 0  | w   | true
            allow rw path=/a                       | /ab    | 0  | r   | false
            allow rw path=/a                       | /      | 0  | r   | false
            allow r, allow rw path=/a              | /b     | 0  | w   | false
            allow rw fsname=one path=/a            | /a     | 0  | w   | true
            allow r fsname=one, allow rw fsname=b  | /a     | 0  | w   | false
            allow rw root_squash                   | /a     | 0  | w   | false
            allow rw root_squash                   | /a     | 0  | r   | true
            allow rw root_squash                   | /a     | 1  | w   | true
            allow rw uid=10                        | /a     | 10 | w   | true
            allow rw uid=10                        | /a     | 0  | r   | false
            allow rw uid=11 gids=20,21             | /a     | 11 | r   | false
            allow rw uid=10 gids=5                 | /a     | 10 | r   | false
            allow rw uid=10 gids=20                | /a     | 10 | o   | false
            allow rw uid=10 gids=20                | /a     | 10 | g   | true
            allow rw network 127.0.0.0/8           | /a     | 0  | w   | true
            allow rw network 10.0.0.0/8            | /a     | 0  | r   | false
            allow nonsense                         | /a     | 0  | r   | false
            """)
    void grantsPermitWhatTheyName(String text, String path, long uid, String letters, boolean permitted) {
        MdsCaps caps = MdsCaps.of(text, "one", InetAddress.getLoopbackAddress());
        int access = letters.chars().map(c -> ACCESS.getOrDefault((char) c, 0)).sum();
        MdsCaps.Caller caller = new MdsCaps.Caller(uid, uid + 10, List.of());
        assertThat(caps.allows(
                        Bytes.of(path),
                        new MdsCaps.FileOwner(10, 20),
                        0640,
                        caller,
                        access,
                        new MdsCaps.FileOwner(0, 20)))
                .isEqualTo(permitted);
    }
}
