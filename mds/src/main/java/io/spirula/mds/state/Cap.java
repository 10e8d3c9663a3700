package io.spirula.mds.state;

import io.spirula.common.invariant.Invariant;
import io.spirula.common.message.cephfs.CapBits;
import java.util.ArrayList;
import java.util.List;

/** A client's capability on an inode. Ceph: Capability. */
public final class Cap {
    /**
     * Cap bits that were issued at a sequence number and revoked afterwards, without the client's acknowledgement so
     * far.
     */
    private record PendingRevocation(int seq, int bits) {}

    public final MdsSession session;
    public final Inode inode;
    public final long id;

    private int wanted;
    private boolean writable;
    private boolean authoritative;
    private long wantedMaxSize;
    private long revokedAtNanos;
    private long lastFlushTid;
    private long sentXattrVersion;
    private final List<PendingRevocation> unconfirmed = new ArrayList<>(0);
    private int issued;
    private int held;
    private int seq;
    private int replySeq;

    Cap(MdsSession session, Inode inode, long id, int bits, boolean writable) {
        this.session = session;
        this.inode = inode;
        this.id = id;
        this.writable = writable;
        checkPermitted(bits);
        issued = bits;
        held = bits;
    }

    private void checkPermitted(int bits) {
        Invariant.check(
                writable || (bits & CapBits.ANY_WRITE) == 0,
                "only a client that may write gets bits for writing",
                inode);
    }

    /** Returns the cap bits that the client needs for its open files. */
    public int wanted() {
        return wanted;
    }

    public void setWanted(int bits) {
        wanted = bits;
    }

    /** Returns whether the client may write to the inode. */
    public boolean isWritable() {
        return writable;
    }

    /**
     * Allows write caps for as long as the client has this capability, even if the file is renamed out of its permitted
     * paths.
     */
    public void permitWrites() {
        writable = true;
    }

    /**
     * Returns whether the client may have been told that this is its auth cap (CEPH_CAP_FLAG_AUTH). Once true, this
     * stays true.
     */
    public boolean isAuthoritative() {
        return authoritative;
    }

    public void makeAuthoritative() {
        authoritative = true;
    }

    /** Returns the offset up to which the client has asked to write. */
    public long wantedMaxSize() {
        return wantedMaxSize;
    }

    public void setWantedMaxSize(long offset) {
        wantedMaxSize = offset;
    }

    /** Returns the time from which the timeout of the current revocation counts. */
    public long revokedAtNanos() {
        return revokedAtNanos;
    }

    public void setRevokedAtNanos(long nanos) {
        revokedAtNanos = nanos;
    }

    /** Returns the transaction id of the client's last cap flush on this inode. */
    public long lastFlushTid() {
        return lastFlushTid;
    }

    public void setLastFlushTid(long tid) {
        lastFlushTid = tid;
    }

    /**
     * Returns the version of the xattrs that the client was last sent for this capability, or 0. Ceph:
     * client_xattr_version.
     */
    public long sentXattrVersion() {
        return sentXattrVersion;
    }

    public void setSentXattrVersion(long version) {
        sentXattrVersion = version;
    }

    /** Returns the cap bits that the client may keep. Ceph: pending. */
    public int issued() {
        return issued;
    }

    /** Returns the cap bits that the client may still be using. Ceph: issued. */
    public int held() {
        return held;
    }

    public boolean isRevoking() {
        return held != issued;
    }

    public int seq() {
        return seq;
    }

    /** Returns the sequence number of the last reply with this capability. Ceph: last_issue. */
    public int replySeq() {
        return replySeq;
    }

    /** Sets the issued cap bits and advances the sequence number, for the next message to the client. */
    public void issue(int bits) {
        checkPermitted(bits);
        if ((issued & ~bits) != 0) {
            unconfirmed.add(new PendingRevocation(seq, issued));
        }
        issued = bits;
        held |= bits;
        seq++;
    }

    public void issueInReply(int bits) {
        issue(bits);
        replySeq = seq;
    }

    /**
     * Handles a client's acknowledgement: it held only {@code bits} after it had seen the cap messages up to
     * {@code seenSeq}.
     */
    public void confirm(int seenSeq, int bits) {
        if (seenSeq == seq) {
            issued &= bits;
        }
        unconfirmed.removeIf(told -> told.seq - seenSeq <= 0);
        int possible = bits | issued;
        for (PendingRevocation told : unconfirmed) {
            possible |= told.bits;
        }
        held &= possible;
    }
}
