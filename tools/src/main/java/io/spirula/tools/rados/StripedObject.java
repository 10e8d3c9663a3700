package io.spirula.tools.rados;

import io.spirula.common.encoding.Bytes;
import io.spirula.librados.ObjectStat;
import io.spirula.librados.StripeLayout;
import io.spirula.librados.Striper;
import io.spirula.mgr.client.RadosCalls;
import io.spirula.tools.CommandFailed;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;

/** An object in the format of libradosstriper. The striper blocks, so all returned futures are complete. */
record StripedObject(Striper striper, Bytes object) implements PlainOrStripedObject {
    private static final List<String> COMMANDS =
            List.of("put get append truncate stat stat2 rm ls getxattr setxattr rmxattr listxattr".split(" "));

    /**
     * Fails if {@code --striper} is given with a command that does not support it. The command would otherwise act on a
     * plain object instead of the striped one.
     */
    static void checkSupported(RadosArguments arguments) {
        if (!arguments.has("--striper")) {
            return;
        }
        if (!COMMANDS.contains(arguments.words().getFirst())) {
            throw new CommandFailed("rados: --striper works only with " + String.join(", ", COMMANDS));
        }
        if (arguments.has("--force-full")) {
            throw new CommandFailed("rados: --striper does not work with --force-full");
        }
    }

    /**
     * Returns the length of the next write: {@code wantedBytes}, rounded up so that the write ends with one of the
     * underlying RADOS objects. The following write then starts at a boundary that every erasure-coded pool accepts.
     */
    @Override
    public int blockBytes(long offset, int wantedBytes) {
        return wantedBytes + Math.floorMod(-offset - wantedBytes, StripeLayout.DEFAULT.objectSize());
    }

    @Override
    public OptionalLong limitBelow(long sizeBytes) {
        return OptionalLong.empty();
    }

    @Override
    public CompletableFuture<Bytes> read(long offset, int lengthBytes) {
        return CompletableFuture.completedFuture(striper.read(object, offset, lengthBytes));
    }

    @Override
    public CompletableFuture<Void> write(long offset, Bytes data) {
        striper.write(object, offset, data);
        return CompletableFuture.completedFuture(null);
    }

    @Override
    public CompletableFuture<Void> writeFull(Bytes data) {
        RadosCalls.ifExists(() -> truncate(0));
        return write(0, data);
    }

    @Override
    public void append(Bytes data) {
        Long size = RadosCalls.orNull(() -> striper.size(object));
        striper.write(object, size == null ? 0 : size, data);
    }

    @Override
    public void remove() {
        striper.remove(object);
    }

    @Override
    public ObjectStat stat() {
        return striper.stat(object);
    }

    @Override
    public void truncate(long sizeBytes) {
        striper.truncate(object, sizeBytes);
    }

    @Override
    public Bytes xattr(String name) {
        return striper.xattr(object, name);
    }

    @Override
    public Map<Bytes, Bytes> xattrs() {
        return striper.xattrs(object);
    }

    @Override
    public void setXattr(String name, Bytes value) {
        striper.setXattr(object, name, value);
    }

    @Override
    public void removeXattr(String name) {
        striper.removeXattr(object, name);
    }
}
