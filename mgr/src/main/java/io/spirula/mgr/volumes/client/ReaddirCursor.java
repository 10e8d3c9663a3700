package io.spirula.mgr.volumes.client;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.message.cephfs.ClientReply;
import io.spirula.common.message.cephfs.FilePath;
import io.spirula.common.message.cephfs.MdsOp;
import io.spirula.common.message.cephfs.ReaddirPage;
import io.spirula.common.message.cephfs.RequestArgs;
import java.util.List;

/**
 * A cursor for a paged readdir of a directory or of its snapshots. It stays valid across {@link MdsClient} instances.
 */
final class ReaddirCursor {
    /**
     * The readdir flag by which a client says that it understands the flags in the reply. Ceph:
     * CEPH_READDIR_REPLY_BITFLAGS.
     */
    private static final int BITFLAGS = 1;

    private static final int PAGE = 256;

    /**
     * The size of the 24-bit hash space of dentry names. A dirfrag is a range of it, encoded as 8 bits of prefix length
     * followed by the first hash.
     */
    private static final int HASHES = 1 << 24;

    private final MdsOp op;
    private final FilePath directory;
    private int fragment;
    private Bytes after = Bytes.EMPTY;
    private boolean ended;
    private long count;

    ReaddirCursor(MdsOp op, FilePath directory) {
        this.op = op;
        this.directory = directory;
    }

    boolean hasNext() {
        return !ended;
    }

    List<ReaddirPage.Entry> next(MdsClient client) {
        // The first hash keeps entries from coming twice if the fragment has been merged with the previous one.
        RequestArgs args = new RequestArgs.Readdir(fragment, PAGE, 0, BITFLAGS, fragment % HASHES);
        ClientReply reply = client.call(client.request(op, args, directory, new FilePath(0, after), Bytes.EMPTY));
        ReaddirPage page = ReaddirPage.CODEC.fromBytes(reply.extra());
        fragment = page.directory().frag();
        if (page.isEnd() || page.entries().isEmpty()) {
            int size = HASHES >> (fragment >>> 24);
            ended = fragment % HASHES + size >= HASHES;
            fragment += size;
            after = Bytes.EMPTY;
        } else {
            after = page.entries().getLast().name();
        }
        count += page.entries().size();
        return page.entries();
    }

    /** Returns the number of directory entries read so far. */
    long count() {
        return count;
    }
}
