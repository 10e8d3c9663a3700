package io.spirula.it.compatibility;

import io.spirula.common.encoding.Bytes;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assertions;

/** One line of a release's messages: the name of a {@link WireFormat}, an encoding, and its {@link FieldValues}. */
record MessageSample(String format, Bytes encoded, List<String> values) {
    private static final int ATTEMPTS = 300;
    private static final int SAMPLES_WANTED = 3;
    private static final int BYTES_PER_FORMAT = 1500;

    static List<MessageSample> of(Release release) throws IOException {
        return Files.readAllLines(release.messages()).stream()
                .map(line -> line.split("\t", -1))
                .map(columns -> new MessageSample(
                        columns[0],
                        Bytes.ofHex(columns[1]),
                        Stream.of(columns[2].split(" "))
                                .filter(word -> !word.isEmpty())
                                .toList()))
                .toList();
    }

    /** Returns the lines with samples of all formats of this build. */
    static List<String> record() throws ReflectiveOperationException {
        List<String> lines = new ArrayList<>();
        Assertions.assertAll(WireFormat.all().entrySet().stream()
                .map(each -> () -> lines.addAll(record(each.getKey(), each.getValue()))));
        return lines;
    }

    /** Returns a few samples, and further ones that have other enum constants or variants. */
    private static Set<String> record(String name, WireFormat format) {
        Set<String> lines = new LinkedHashSet<>();
        Set<String> variants = new HashSet<>();
        Random random = new Random(name.hashCode());
        Exception refusal = null;
        for (int attempt = 0, bytes = 0; attempt < ATTEMPTS && bytes < BYTES_PER_FORMAT; attempt++) {
            try {
                // Small numbers are valid more often, but they distinguish fewer fields.
                Object value = new RandomValues(random, attempt < ATTEMPTS * 2 / 3 ? 120 : 6).of(format.type());
                Bytes encoded = format.codec().toBytes(value);
                Object decoded = format.codec().fromBytes(encoded);
                if (!format.codec().toBytes(decoded).equals(encoded)) {
                    continue;
                }
                List<String> values = FieldValues.of(decoded).toList();
                if (variants.addAll(values.stream()
                                .filter(word -> word.matches("(?!PT\\d)[A-Za-z]\\w*"))
                                .toList())
                        || lines.size() < SAMPLES_WANTED) {
                    lines.add(name + "\t" + encoded.hex() + "\t" + String.join(" ", values));
                    bytes += encoded.size();
                }
            } catch (ReflectiveOperationException | RuntimeException e) {
                refusal = e;
            }
        }
        if (lines.isEmpty()) {
            throw new AssertionError("RandomValues needs a case for a part of " + name + ": " + refusal, refusal);
        }
        return lines;
    }
}
