package io.spirula.common.message.cephfs;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Codec;
import java.util.ArrayList;
import java.util.List;

/** A path relative to an inode. Ceph: filepath. */
public record FilePath(long ino, Bytes path) {
    public static final long ROOT_INO = 1;
    public static final FilePath NONE = new FilePath(0, Bytes.EMPTY);

    static final Codec<FilePath> CODEC = Codec.of(
            (p, out) -> out.u8(1).u64(p.ino).bytes(p.path),
            in -> new FilePath(in.skip(1).u64(), in.name()));

    public static FilePath of(long ino) {
        return new FilePath(ino, Bytes.EMPTY);
    }

    public static FilePath of(long ino, String path) {
        return new FilePath(ino, Bytes.of(path));
    }

    /** Returns the components of the path. An empty component stands for the {@code .snap} directory. */
    public List<Bytes> components() {
        List<Bytes> names = new ArrayList<>(1);
        for (int from = 0, at = 0; from < path.size(); at++) {
            if (at == path.size() || path.get(at) == '/') {
                names.add(path.slice(from, at - from));
                from = at + 1;
            }
        }
        return names;
    }

    @Override
    public String toString() {
        return "#0x" + Long.toHexString(ino) + (path.isEmpty() ? "" : "/" + path);
    }
}
