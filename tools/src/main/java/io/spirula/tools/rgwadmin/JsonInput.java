package io.spirula.tools.rgwadmin;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.env.TextFile;
import io.spirula.common.format.Formatter;
import io.spirula.common.json.Jackson;
import io.spirula.common.json.JsonFormatter;
import io.spirula.common.types.Errno;
import io.spirula.rgw.zone.ZoneJson;
import io.spirula.tools.CommandFailed;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;

/** The JSON that a command such as {@code zonegroup set} reads from the option infile, or from standard input. */
record JsonInput(JsonNode root) {
    private static final ObjectMapper JSON = Jackson.mapper();
    private static final int MAX_BYTES = 1 << 20;

    static JsonInput read(AdminInvocation session) {
        String file = session.text("infile");
        try {
            return new JsonInput(JSON.readTree(
                    file.isEmpty()
                            ? TextFile.read("stdin", session.in().open(), MAX_BYTES)
                            : TextFile.read(Path.of(file), MAX_BYTES)));
        } catch (IOException e) {
            throw CommandFailed.invalid("ERROR: failed to read input: "
                    + String.valueOf(e.getMessage()).lines().findFirst().orElse(""));
        }
    }

    static List<String> texts(JsonNode array) {
        return array.valueStream().map(JsonNode::asText).toList();
    }

    /**
     * Checks that a command such as {@code zonegroup set} can apply all of the input JSON. Fails with EOPNOTSUPP if an
     * input value differs from the document that {@code result} writes, because that edit would be silently lost.
     */
    void requireSame(Consumer<Formatter> result) {
        Formatter out = JsonFormatter.compact();
        result.accept(out);
        requireSame("", root, ZoneJson.read(Bytes.of(out.toString()), JsonNode.class));
    }

    private static void requireSame(String path, JsonNode wanted, JsonNode result) {
        if (wanted.isObject()) {
            wanted.forEachEntry((name, value) -> requireSame(path + "/" + name, value, result.path(name)));
        } else if (wanted.isArray() && wanted.size() == result.size()) {
            for (int i = 0; i < wanted.size(); i++) {
                requireSame(path + "/" + i, wanted.get(i), result.path(i));
            }
        } else if (wanted.isArray() || !wanted.asText().equals(result.asText())) {
            throw new CommandFailed(Errno.EOPNOTSUPP, "ERROR: " + path + " cannot be changed with this command");
        }
    }
}
