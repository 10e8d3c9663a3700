package io.spirula.common.message.cephfs;

/** The attributes of an inode that the capabilities {@code As} and {@code Ax} cover. The mode includes the type. */
public record ModeAndOwner(int mode, int uid, int gid) {
    public static final int TYPE = 0xf000;
    public static final int DIRECTORY = 0x4000;
    public static final int FILE = 0x8000;
    public static final int SYMLINK = 0xa000;
    public static final int SET_UID = 0x800;
    public static final int SET_GID = 0x400;

    public int type() {
        return mode & TYPE;
    }
}
