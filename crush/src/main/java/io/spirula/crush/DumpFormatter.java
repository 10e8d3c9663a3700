package io.spirula.crush;

/**
 * Receives the structured dump of a CRUSH map, for example to write it as JSON. The names of array elements are
 * ignored. Ceph: Formatter.
 */
public interface DumpFormatter {
    void openObject(String name);

    void openArray(String name);

    /** Ends the innermost open object or array. */
    void close();

    void put(String name, long value);

    void put(String name, double value);

    void put(String name, String value);
}
