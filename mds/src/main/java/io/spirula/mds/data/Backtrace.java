package io.spirula.mds.data;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.encoding.MalformedInput;
import io.spirula.mds.state.Inode;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The path of a file, stored in the {@code parent} xattr of its first object. Ceph: inode_backtrace_t.
 *
 * @param links the file's dentry, and then those of its ancestors upwards
 * @param version is higher in a backtrace that was written later
 */
record Backtrace(long ino, List<Inode.ParentDentry> links, long version, long pool) {
    static final String ATTRIBUTE = "parent";
    static final String LAYOUT_ATTRIBUTE = "layout";
    private static final int MAX_LINKS = 1024;

    static Backtrace of(Inode inode, long version) {
        List<Inode.ParentDentry> links = new ArrayList<>();
        for (Inode at = inode; at != null && !at.links().isEmpty() && links.size() < MAX_LINKS; at = at.parent()) {
            links.add(at.links().getFirst());
        }
        return new Backtrace(
                inode.ino, links, version, inode.attributes().layout().pool());
    }

    private void encode(Encoder out) {
        out.u64(ino).list(links, this::encodeLink).u64(pool).u32(0);
    }

    Bytes encode() {
        return new Encoder().struct(5, 4, this::encode).toBytes();
    }

    private void encodeLink(Inode.ParentDentry link, Encoder whole) {
        whole.struct(2, 2, out -> out.u64(link.directory()).bytes(link.name()).u64(version));
    }

    /** Decodes a {@code parent} xattr. Returns null if it is not a valid backtrace of this inode. */
    static @Nullable Backtrace decode(long ino, Bytes attribute) {
        record Pointer(Inode.ParentDentry link, long version) {}
        try {
            return new Decoder(attribute).struct(5, (in, v) -> {
                long own = in.u64();
                List<Pointer> all = in.list(
                        26,
                        d -> d.struct(2, (p, w) -> new Pointer(new Inode.ParentDentry(p.u64(), p.name()), p.u64())));
                if (own != ino || all.isEmpty() || !all.stream().allMatch(p -> isName(p.link.name()))) {
                    throw new MalformedInput("not a backtrace of this inode");
                }
                return new Backtrace(ino, all.stream().map(Pointer::link).toList(), all.getFirst().version, in.u64());
            });
        } catch (MalformedInput e) {
            return null;
        }
    }

    private static boolean isName(Bytes name) {
        return name.size() <= 255 && name.utf8().matches("(?!\\.{1,2}\\z)[^/\\x00]+");
    }
}
