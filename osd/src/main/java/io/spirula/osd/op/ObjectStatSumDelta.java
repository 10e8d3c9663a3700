package io.spirula.osd.op;

/** The changes that client operations make to a placement group's statistics. Ceph: object_stat_sum_t. */
public class ObjectStatSumDelta {
    public long objects;
    public long bytes;
    /** The number of clones, which {@link #objects} includes. */
    public long clones;
    /** The number of whiteouts (deleted heads that still have clones), which {@link #objects} includes. */
    public long whiteouts;
    /** The number of objects with an omap. */
    public long omaps;

    public long reads;
    public long readKb;
    public long writes;
    public long writeKb;

    void read(long readBytes) {
        reads++;
        readKb += roundedKb(readBytes);
    }

    void write(long writtenBytes) {
        writes++;
        writeKb += roundedKb(writtenBytes);
    }

    public void add(ObjectStatSumDelta other) {
        objects += other.objects;
        bytes += other.bytes;
        clones += other.clones;
        whiteouts += other.whiteouts;
        omaps += other.omaps;
        reads += other.reads;
        readKb += other.readKb;
        writes += other.writes;
        writeKb += other.writeKb;
    }

    private static long roundedKb(long n) {
        return n + 1023 >>> 10;
    }
}
