package io.spirula.tools.deploy;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SpirulaTest {
    @ParameterizedTest
    @CsvSource({
        "replace-osd x /srv/osd, x is not the number of an OSD",
        "replace-osd osd.3 disk, disk is not an absolute path",
        "add-osd h1 disk /srv/osd, disk is not an absolute path",
        "add-osd h1 /dev/sdb --raw, --raw needs --block.db",
        "add-osd h1 /dev/sdb /dev/sdc --block.db /dev/sdc, --block.db needs another place",
        "replace-osd 3 /dev/sdb --block.db /srv/a%b, /srv/a%b is not an absolute path",
        "remove-osd all, all is not the number of an OSD",
        "maintenance h1 enter, needs 'enter' or 'exit'",
        "maintenance enter h1 --offline, --offline for 'exit'",
        "set-address h1 10.0.0.1 h2, and then its address",
        "activate h1 sdb, sdb is not an absolute path",
        "add-gateway h1 --port 70000, --port needs a number",
        "add-gateway h1 --ssl-certificate /root/s3.pem, unit hides /root/s3.pem",
        "add-osd h1, DEVICE|DIR",
        "upgrade none.deb --wait 5, there is no file none.deb",
        "upgrade none.deb --wait -5, --wait: '-5' is negative",
        "add-hots, did you mean 'add-host'?"
    })
    void invalidArgumentsAreRefusedInOneLine(String line, String problem) {
        ByteArrayOutputStream text = new ByteArrayOutputStream();
        PrintStream out = new PrintStream(text, true, UTF_8);
        assertThat(Spirula.run(List.of(line.split(" ")), out, out)).isEqualTo(1);
        assertThat(text.toString(UTF_8)).hasLineCount(1).startsWith("spirula: ").contains(problem);
    }
}
