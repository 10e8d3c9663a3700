package io.spirula.it.fuzz;

import io.spirula.common.auth.caps.CapsSyntaxException;
import io.spirula.common.auth.caps.CapsValidator;
import io.spirula.common.auth.caps.MdsCaps;
import io.spirula.common.auth.caps.MgrCaps;
import io.spirula.common.auth.caps.MonCaps;
import io.spirula.common.auth.caps.OsdCaps;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.types.EntityName;
import java.net.InetAddress;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;

/** Fuzz targets for capabilities. The input is a name to match, a line feed, and the capabilities. */
final class CapsTargets {
    private static final InetAddress FROM = InetAddress.getLoopbackAddress();

    private CapsTargets() {}

    static FuzzTarget mon() {
        return target(
                "mon",
                List.of(
                        "a\nallow rw fsname=a, allow service osd rwx network 127.0.0.0/8",
                        "ab1\nallow command \"osd blocklist\" with addr regex \"^(a|b)+[[:digit:]x-z]{1,3}.*$\"",
                        "a\nallow command 'osd blocklist' with addr prefix a blocklistop=add; profile osd",
                        "127.0.0.1:0/7\nprofile rbd, allow * network ::1/128"),
                (name, text) -> {
                    MonCaps.print(text);
                    MonCaps caps = MonCaps.of(text, EntityName.client("a"), FROM);
                    caps.managesKeys();
                    caps.changesFileSystem(name);
                    caps.allows("osd", "osd blocklist", Map.of("blocklistop", "add", "addr", name), "rw");
                });
    }

    static FuzzTarget mgr() {
        return target(
                "mgr",
                List.of(
                        "a\nprofile rbd pool=a namespace=b, allow service pg r network 127.0.0.0/8",
                        "a\nallow module rbd_support with pool regex \"a?[^b]\" rw;"
                                + " allow command ls with pool prefix a"),
                (name, text) -> {
                    MgrCaps.print(text);
                    MgrCaps.of(text, FROM).allows("py", "rbd_support", "ls", Map.of("pool", name), "rw");
                });
    }

    static FuzzTarget osd() {
        OsdCaps.RequiredPermissions needs = new OsdCaps.RequiredPermissions(
                true, true, List.of(new OsdCaps.ClassMethodCall("lock", "lock", true, true, true)));
        return target(
                "osd",
                List.of(
                        "a\nallow rwx pool=a namespace=a* object_prefix a network 127.0.0.0/8",
                        "a\nallow rw tag cephfs data=a, allow class lock lock; allow class-read",
                        "a\nprofile rbd-read-only pool=a, allow *"),
                (name, text) -> {
                    OsdCaps.print(text);
                    OsdCaps.reachableScopes(text, name);
                    OsdCaps.of(text, FROM)
                            .allows(
                                    new OsdCaps.TargetObject(name, name, Map.of("cephfs", Map.of("data", name)), name),
                                    needs);
                });
    }

    static FuzzTarget mds() {
        MdsCaps.FileOwner owner = new MdsCaps.FileOwner(1, 2);
        MdsCaps.Caller caller = new MdsCaps.Caller(1, 2, List.of(3L));
        return target(
                "mds",
                List.of(
                        "a/b\nallow rwps path=/a uid=1 gids=2,3",
                        "a\nallow r fsname=a root_squash, allow * network 127.0.0.0/8"),
                (name, text) -> {
                    MdsCaps caps = MdsCaps.of(text, "a", FROM);
                    caps.allowsMount(Bytes.of(name));
                    caps.hasGrantIn(Bytes.of(name));
                    caps.allows(Bytes.of(name), owner, 0750, caller, name.hashCode() & 0xff, owner);
                });
    }

    private static FuzzTarget target(String service, List<String> seeds, BiConsumer<String, String> match) {
        return FuzzTarget.ofText(List.of(CapsSyntaxException.class), seeds, input -> {
            int end = input.indexOf('\n');
            String text = input.substring(end + 1);
            CapsValidator.check(service, text);
            match.accept(input.substring(0, Math.max(0, end)), text);
            return true;
        });
    }
}
