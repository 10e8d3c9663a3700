package org.example.notes;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.spirula.librados.IoCtx;
import io.spirula.librados.Rados;
import java.nio.file.Path;
import java.util.List;

/** Keeps notes in a pool: each note is an object, named by its title. */
public final class Notes {
    private final IoCtx pool;

    public Notes(IoCtx pool) {
        this.pool = pool;
    }

    public void write(String title, String text) {
        pool.writeFull(title, text.getBytes(UTF_8));
    }

    /**
     * Returns a note's text.
     *
     * @throws io.spirula.librados.RadosException with ENOENT if the note does not exist
     */
    public String read(String title) {
        return new String(pool.read(title), UTF_8);
    }

    public List<String> titles() {
        return pool.objects().map(note -> note.name().utf8()).sorted().toList();
    }

    /**
     * Lists the notes of a pool. The arguments are the cluster's ceph.conf, the pool, and optionally the title and text
     * of a note to write first.
     */
    public static void main(String[] args) {
        try (Rados rados = Rados.builder().conf(Path.of(args[0])).connect()) {
            Notes notes = new Notes(rados.ioCtx(args[1]));
            if (args.length == 4) {
                notes.write(args[2], args[3]);
            }
            notes.titles().forEach(title -> System.out.println(title + ": " + notes.read(title)));
        }
    }
}
