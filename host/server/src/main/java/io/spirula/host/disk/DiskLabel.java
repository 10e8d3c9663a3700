package io.spirula.host.disk;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.spirula.common.encoding.Crc32c;
import io.spirula.common.kms.SealedText;
import io.spirula.common.types.EntityAddr;
import io.spirula.common.types.Uuid;
import io.spirula.mgr.plan.KnownDisk;
import java.io.IOException;
import java.io.StringReader;
import java.util.List;
import java.util.Properties;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * The identity of a disk. Its file has a line {@code name=value} for each field, and ends with their checksum.
 *
 * @param uuid the uuid of its OSD
 * @param osd the number of its OSD; -1 if the monitors have yet to choose one, and {@link #HOME} if it gets none
 * @param monitorSlot the distance of its monitor's port from the machine's first one
 */
public record DiskLabel(Membership membership, Uuid uuid, int osd, Stage stage, int monitorSlot) {
    /** The value of {@link #osd} in the label of a server's home, which has only a monitor. */
    public static final int HOME = -2;

    private static final String FORMAT = "1";

    /** The format of a label whose key is encrypted. */
    private static final String ENCRYPTED_FORMAT = "2";

    private static final String CHECKSUM = "crc32c=";

    /** The progress of a disk's preparation. */
    public enum Stage {
        /** The disk is one of a new cluster's first disks. No daemon runs before one of them has left this stage. */
        FOUNDING,
        /** Its OSD has never run, and may not be in the OSD map. */
        NEW,
        /** Its OSD may have data. */
        READY
    }

    public DiskLabel with(Membership changed) {
        return new DiskLabel(changed, uuid, osd, stage, monitorSlot);
    }

    public DiskLabel with(int id, Stage reached) {
        return new DiskLabel(membership, uuid, id, reached, monitorSlot);
    }

    public DiskLabel withMonitorSlot(int slot) {
        return new DiskLabel(membership, uuid, osd, stage, slot);
    }

    /** Returns the name of the monitor that the disk has or would have. */
    public String monitor() {
        return isHome() ? membership.host() : KnownDisk.monitorName(uuid);
    }

    public boolean isHome() {
        return osd == HOME;
    }

    public EntityAddr monitorAddress() {
        return EntityAddr.msgr2(membership.monitorAddress(), membership.monitorPort() + monitorSlot, 0);
    }

    String encode() {
        String fields = String.join(
                "\n",
                "format=" + (SealedText.isSealed(membership.key().secret()) ? ENCRYPTED_FORMAT : FORMAT),
                "fsid=" + membership.fsid(),
                "host=" + membership.host(),
                "address=" + membership.address(),
                "mon_address=" + membership.monitorAddress(),
                "mon_port=" + membership.monitorPort(),
                "key=" + membership.key().secret(),
                "key_number=" + membership.key().number(),
                "mon_host=" + membership.monHost(),
                "mon_servers=" + String.join(",", membership.monitorHosts()),
                "layout=" + membership.layout(),
                "recoveries=" + String.join(",", membership.recoveries()),
                "added_disks=" + String.join(",", membership.addedDisks()),
                "uuid=" + uuid,
                "osd=" + osd,
                "stage=" + stage,
                "mon_slot=" + monitorSlot + "\n");
        return sealed(fields);
    }

    private static List<String> names(String text) {
        return Stream.of(text.split(",")).filter(name -> !name.isEmpty()).toList();
    }

    private static String sealed(String fields) {
        byte[] bytes = fields.getBytes(UTF_8);
        return fields + CHECKSUM + Integer.toHexString(Crc32c.of(-1, bytes, 0, bytes.length)) + "\n";
    }

    /**
     * Reads the result of {@link #encode}.
     *
     * @throws IOException if the label is damaged or has another format
     */
    static DiskLabel decode(String text) throws IOException {
        if (!text.equals(sealed(text.substring(0, Math.max(0, text.lastIndexOf(CHECKSUM)))))) {
            throw new IOException(
                    "its label is damaged: mount another disk or empty it, and run 'spirula replace-disk'");
        }
        Properties fields = new Properties();
        fields.load(new StringReader(text));
        UnaryOperator<String> field = name -> fields.getProperty(name, "");
        if (!List.of(FORMAT, ENCRYPTED_FORMAT).contains(field.apply("format"))) {
            throw new IOException("a newer release has written its label");
        }
        Membership membership = new Membership(
                Uuid.parse(field.apply("fsid")),
                field.apply("host"),
                field.apply("address"),
                fields.getProperty("mon_address", field.apply("address")),
                Integer.parseInt(field.apply("mon_port")),
                new Membership.Key(field.apply("key"), Integer.parseInt(fields.getProperty("key_number", "0"))),
                field.apply("mon_host"),
                names(field.apply("mon_servers")),
                field.apply("layout"),
                names(field.apply("recoveries")),
                names(field.apply("added_disks")));
        return new DiskLabel(
                membership,
                Uuid.parse(field.apply("uuid")),
                Integer.parseInt(field.apply("osd")),
                Stage.valueOf(field.apply("stage")),
                Integer.parseInt(field.apply("mon_slot")));
    }
}
