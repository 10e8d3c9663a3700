package io.spirula.tools.rados;

import static io.spirula.tools.rados.RadosInvocation.attempt;
import static io.spirula.tools.rados.RadosInvocation.fetch;

import io.spirula.common.encoding.Bytes;
import io.spirula.librados.ReadOperation;
import io.spirula.librados.Step;
import io.spirula.librados.WriteOperation;
import io.spirula.tools.CommandFailed;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The commands that read and change an object's omap. */
final class OmapCommands {
    private OmapCommands() {}

    static void set(RadosInvocation s) {
        String input = s.arguments().find("input-file");
        List<String> words = s.words(2);
        Bytes value = input != null
                ? ObjectDataCommands.readFile(Path.of(input))
                : words.size() > 2 ? Bytes.of(words.get(2)) : ObjectDataCommands.readAll(s.in());
        WriteOperation op = new WriteOperation().setOmap(Map.of(Bytes.of(words.get(1)), value));
        s.change("error setting omap value " + s.path() + "/" + words.get(1), op);
    }

    static void get(RadosInvocation s) {
        List<String> words = s.words(2);
        Bytes key = Bytes.of(words.get(1));
        String path = s.path() + "/" + key;
        ReadOperation op = new ReadOperation();
        Step<Map<Bytes, Bytes>> values = op.omapValues(List.of(key));
        Bytes value = fetch(
                "error getting omap value " + path,
                () -> s.io().operate(s.object(), op).get(values).get(key));
        if (value == null) {
            s.out().println("No such key: " + path);
            throw new CommandFailed(1);
        }
        print(s, "value", value, words.size() > 2 ? words.get(2) : null);
    }

    static void remove(RadosInvocation s) {
        String key = s.word(1);
        WriteOperation op = new WriteOperation().removeOmap(List.of(Bytes.of(key)));
        s.change("error removing omap key " + s.path() + "/" + key, op);
    }

    static void clear(RadosInvocation s) {
        for (String object : s.words(1)) {
            WriteOperation op = new WriteOperation().clearOmap();
            attempt("error clearing omap keys " + s.path(object), () -> s.io().operate(Bytes.of(object), op));
        }
    }

    static void listKeys(RadosInvocation s) {
        entries(s).keySet().forEach(s.out()::println);
    }

    static void listValues(RadosInvocation s) {
        entries(s).forEach((key, value) -> {
            s.out().println(key);
            print(s, "value", value, null);
        });
    }

    private static Map<Bytes, Bytes> entries(RadosInvocation s) {
        return fetch("error getting omap key set " + s.path(), () -> s.io().omap(s.object()));
    }

    static void getHeader(RadosInvocation s) {
        ReadOperation op = new ReadOperation();
        Step<Bytes> header = op.omapHeader();
        Bytes value = fetch(
                "error getting omap header " + s.path(),
                () -> s.io().operate(s.object(), op).get(header));
        print(s, "header", value, s.words().size() > 1 ? s.words().get(1) : null);
    }

    static void setHeader(RadosInvocation s) {
        WriteOperation op = new WriteOperation().setOmapHeader(Bytes.of(s.word(1)));
        s.change("error setting omap header " + s.path(), op);
    }

    private static void print(RadosInvocation s, String kind, Bytes value, @Nullable String file) {
        PrintStream out = s.out();
        if (file == null) {
            out.println(kind + " (" + value.size() + " bytes) :");
            out.print(CephStyleFormatting.hexdump(value));
            out.println();
            return;
        }
        out.println("Writing to " + file);
        try {
            Files.write(Path.of(file), value.toArray());
        } catch (IOException e) {
            throw new CommandFailed("error writing " + file + ": " + e.getMessage());
        }
    }
}
