package io.spirula.rgw.storage;

/** The place of one reactor's storage in a realm: the callbacks of multisite replication, and the region of buckets. */
public final class MultisiteLink {
    /** The name of the gateway's region: the zone group's name on Ceph. */
    public static final String REGION = "default";

    private volatile MultisiteCallbacks callbacks;
    private volatile String region = REGION;

    /** @param alone the callbacks that apply until {@link #connect} */
    MultisiteLink(MultisiteCallbacks alone) {
        this.callbacks = alone;
    }

    /** Makes the changes of objects and metadata reach the other zones from now on. */
    public void connect(MultisiteCallbacks zones) {
        callbacks = zones;
    }

    public MultisiteCallbacks callbacks() {
        return callbacks;
    }

    /** Returns the zone group that holds a bucket's objects. */
    public MultisiteCallbacks.BucketLocation location(Bucket bucket) {
        MultisiteCallbacks.BucketLocation found = callbacks.location(bucket);
        return found.region().equals(REGION) ? new MultisiteCallbacks.BucketLocation(region, found.elsewhere()) : found;
    }

    /** Returns the region that buckets report in place of {@link #REGION}. */
    public String region() {
        return region;
    }

    public void nameRegion(String name) {
        region = name;
    }
}
