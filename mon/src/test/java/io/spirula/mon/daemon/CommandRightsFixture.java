package io.spirula.mon.daemon;

import io.spirula.common.command.Json;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.message.mon.MonCommandAck;
import io.spirula.common.types.EntityName;
import io.spirula.common.types.Errno;
import java.util.List;

/** The base of tests that send commands with limited capabilities. */
public abstract class CommandRightsFixture<M extends TestMonitor> extends MonitorFixture<M> {
    protected static final int DENIED = -Errno.EACCES;
    protected static final EntityName NAME = EntityName.client("somebody");

    protected CommandRightsFixture(M mon) {
        super(mon);
    }

    protected static Json command(String prefix) {
        return Json.object().put("prefix", prefix);
    }

    protected static String text(Json command) {
        return Json.render(command, "json").utf8();
    }

    protected MonCommandAck ack(String caps, Json command) {
        return mon.command(new FakeConnection(NAME, caps, 9100), text(command), Bytes.EMPTY);
    }

    protected int atMonitor(String caps, Json command) {
        return ack(caps, command).result();
    }

    protected static Json key(String entity, List<String> caps) {
        return command("auth get-or-create").put("entity", entity).put("caps", caps);
    }

    protected static Json setting(String name, String value) {
        return command("config set").put("who", "osd").put("name", name).put("value", value);
    }
}
