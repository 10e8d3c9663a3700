package org.example.lake;

import java.io.IOException;
import java.io.Reader;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Properties;
import java.util.Random;

/** The settings of the guide, which DataPlatformsGuideTest has written to files with the address of its server. */
final class Guide {
    static final String BUCKET = "warehouse";

    private Guide() {}

    /** Returns the union of some blocks of settings. */
    static Map<String, String> settings(String... names) {
        Properties all = new Properties();
        for (String name : names) {
            try (Reader file = Files.newBufferedReader(Path.of(System.getProperty("lake.directory"), name))) {
                all.load(file);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
        Map<String, String> settings = new HashMap<>();
        all.stringPropertyNames().forEach(name -> settings.put(name, all.getProperty(name)));
        return settings;
    }

    /** Returns the same random bytes for each size. */
    static byte[] data(int size) {
        byte[] data = new byte[size];
        new Random(size).nextBytes(data);
        return data;
    }
}
