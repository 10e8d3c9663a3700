package io.spirula.crush;

/**
 * An immutable CRUSH map: the hierarchy of buckets and devices, the rules, the names and the tunables. It may be shared
 * between threads. {@link CrushMapper} maps inputs to devices with it, and {@link CrushEditor} creates changed maps.
 */
public final class CrushMap extends AbstractCrushMap {
    CrushMap(AbstractCrushMap content) {
        super(content);
    }

    /** Returns a map without buckets, rules and names, with the default tunables. */
    public static CrushMap empty() {
        return new CrushMap(new CrushEditor(Tunables.defaults()));
    }

    /**
     * Decodes a map from Ceph's encoding, including the shorter encodings of old releases.
     *
     * @throws MalformedCrushMap if the bytes are not an encoded map
     */
    public static CrushMap decode(byte[] bytes) {
        return new CrushMapDecoder(bytes).decode();
    }

    /** Returns the map in Ceph's encoding for current clients. */
    public byte[] encode() {
        return encode(CrushFeatures.ALL);
    }

    /** Returns the map in Ceph's encoding for a peer with the given feature bits. */
    public byte[] encode(long features) {
        return new CrushMapEncoder(this, features).encode();
    }
}
