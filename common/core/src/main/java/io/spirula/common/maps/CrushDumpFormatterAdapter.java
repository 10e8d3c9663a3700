package io.spirula.common.maps;

import io.spirula.common.format.Formatter;
import io.spirula.crush.DumpFormatter;

/**
 * Passes a CRUSH map's dump to a formatter: {@code new CrushDump(map, new CrushDumpFormatterAdapter(f)).all()} writes
 * {@code ceph osd crush dump}.
 */
public record CrushDumpFormatterAdapter(Formatter formatter) implements DumpFormatter {
    @Override
    public void openObject(String name) {
        formatter.openObject(name);
    }

    @Override
    public void openArray(String name) {
        formatter.openArray(name);
    }

    @Override
    public void close() {
        formatter.close();
    }

    @Override
    public void put(String name, long value) {
        formatter.put(name, value);
    }

    @Override
    public void put(String name, double value) {
        formatter.put(name, value);
    }

    @Override
    public void put(String name, String value) {
        formatter.put(name, value);
    }
}
