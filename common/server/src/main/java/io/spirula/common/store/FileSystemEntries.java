package io.spirula.common.store;

import java.util.regex.Pattern;

/** The entries that a file system, a NAS or a desktop keeps in the root of a disk or a share. */
public final class FileSystemEntries {
    private static final Pattern NAMES = Pattern.compile(
            String.join(
                    "|",
                    "lost\\+found|a?quota\\.(user|group)|\\.(snap.*|zfs|bcachefs|nfs\\p{XDigit}+)", // file systems
                    "[@#](recycle|snapshot|eaDir|tmp|sharebin|Recently-Snapshot|Transcode)|\\.@.*", // Synology and QNAP
                    "\\.(recycle|streams|windows|mac|deleted|AppleDB|AppleDouble|AppleDesktop)", // Samba and Netatalk
                    "\\.(DS_Store|_.*|fseventsd|Spotlight-V100|TemporaryItems|Trash.*)", // macOS and Linux desktops
                    "Thumbs\\.db|desktop\\.ini|\\$RECYCLE\\.BIN|System Volume Information"), // Windows
            Pattern.CASE_INSENSITIVE);

    private FileSystemEntries() {}

    /** Returns whether a directory with an entry of this name may still count as empty. */
    public static boolean includes(String name) {
        return NAMES.matcher(name).matches();
    }

    /** Returns whether an entry is one of these or hidden, so that it is no file which a user expects to be served. */
    public static boolean isIncidental(String name) {
        return name.startsWith(".") || includes(name);
    }
}
