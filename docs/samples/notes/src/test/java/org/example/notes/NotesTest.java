package org.example.notes;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.spirula.common.types.Errno;
import io.spirula.librados.Rados;
import io.spirula.librados.RadosException;
import io.spirula.testing.SpirulaCluster;
import java.util.List;
import org.junit.jupiter.api.Test;

@SpirulaCluster(osds = 1)
class NotesTest {
    @Test
    void aNoteCanBeReadAndIsListed(Rados rados) {
        rados.createPool("notes");
        Notes notes = new Notes(rados.ioCtx("notes"));
        notes.write("shopping", "bread, butter");

        assertEquals("bread, butter", notes.read("shopping"));
        assertEquals(List.of("shopping"), notes.titles());

        RadosException missing = assertThrows(RadosException.class, () -> notes.read("holidays"));
        assertTrue(missing.is(Errno.ENOENT));
    }
}
