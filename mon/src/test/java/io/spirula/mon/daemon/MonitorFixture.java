package io.spirula.mon.daemon;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.maps.OsdMap;
import io.spirula.common.message.mon.MonCommandAck;
import io.spirula.common.message.mon.MonSubscribe;
import io.spirula.common.types.EntityName;
import java.util.Map;

/**
 * The base of tests that send requests to a monitor.
 *
 * @param <M> the kind of monitor: the tests of the module mgr use one with the real manager
 */
public abstract class MonitorFixture<M extends TestMonitor> {
    protected M mon;
    private int port = 9100;

    protected MonitorFixture(M mon) {
        this.mon = mon;
    }

    protected OsdMap map() {
        return mon.daemon.osdmap().map();
    }

    protected static MonSubscribe subscribe(String what, long start, boolean onetime) {
        return new MonSubscribe(Map.of(what, new MonSubscribe.Item(start, onetime)), "");
    }

    protected FakeConnection client(String caps) {
        return new FakeConnection(EntityName.client("somebody"), caps, port++);
    }

    protected MonCommandAck run(FakeConnection who, String command) {
        return mon.command(who, command.replace('\'', '"'), Bytes.EMPTY);
    }

    protected FakeConnection tenant(String id, String osdCaps) {
        run(mon.admin, "{'prefix':'auth add','entity':'client." + id + "','caps':['osd','" + osdCaps + "']}");
        return new FakeConnection(EntityName.client(id), "profile rbd", 9100);
    }
}
