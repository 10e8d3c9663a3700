package io.spirula.mgr.volumes.client;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.message.cephfs.ClientReply;
import io.spirula.common.message.cephfs.FilePath;
import io.spirula.common.message.cephfs.Listing;
import io.spirula.common.message.cephfs.MdsOp;
import io.spirula.common.message.cephfs.RequestArgs;
import java.util.List;

/** A position in the listing of a directory or of its snapshots. It stays valid from one client to the next. */
final class Pages {
    /** The flag of a client that understands the flags in a listing. */
    private static final int BITFLAGS = 1;

    private static final int PAGE = 256;

    /** The number of hashes of names. A fragment is a range of them: 8 bits of prefix length, then the first hash. */
    private static final int HASHES = 1 << 24;

    private final MdsOp op;
    private final FilePath directory;
    private int fragment;
    private Bytes after = Bytes.EMPTY;
    private boolean ended;
    private long count;

    Pages(MdsOp op, FilePath directory) {
        this.op = op;
        this.directory = directory;
    }

    boolean hasNext() {
        return !ended;
    }

    List<Listing.Entry> next(MdsClient client) {
        // The first hash keeps entries from coming twice if the fragment has been merged with the previous one.
        RequestArgs args = new RequestArgs.Readdir(fragment, PAGE, 0, BITFLAGS, fragment % HASHES);
        ClientReply reply = client.call(client.request(op, args, directory, new FilePath(0, after), Bytes.EMPTY));
        Listing page = Listing.CODEC.fromBytes(reply.extra());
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

    /** Returns the number of entries in the pages so far. */
    long count() {
        return count;
    }
}
