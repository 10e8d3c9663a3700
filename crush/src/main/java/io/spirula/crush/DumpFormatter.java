package io.spirula.crush;

/**
 * Receives the structured dump of a CRUSH map, for example to write it as JSON. The names of array elements are
 * ignored. Ceph: Formatter.
 */
public interface DumpFormatter {
    DumpFormatter openObject(String name);

    DumpFormatter openArray(String name);

    /** Ends the innermost open object or array. */
    DumpFormatter close();

    DumpFormatter put(String name, long value);

    DumpFormatter put(String name, double value);

    DumpFormatter put(String name, String value);
}
