package io.spirula.common.auth.caps;

import io.spirula.common.encoding.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * One grant of a capability at the metadata servers. Ceph: MDSCapGrant.
 *
 * @param letters the permissions: {@code *}, or letters of {@code rwfps}
 * @param fileSystem the only file system, or empty for all
 * @param path the only tree, without a leading slash; empty for all
 * @param uid the only user, or {@link #ANY_USER}
 */
record MdsGrant(
        String letters,
        String fileSystem,
        Bytes path,
        boolean rootSquash,
        long uid,
        List<Long> gids,
        @Nullable NetworkRestriction network) {
    static final long ANY_USER = -1;

    /**
     * The permission strings of MDS caps. Longer ones precede their prefixes, because the parser takes the first match.
     */
    private static final List<String> SPECS =
            List.of("*", "all", "rwfps", "rwps", "rwfp", "rwfs", "rwp", "rws", "rwf", "rw", "r");

    /**
     * Parses the grants of a caps string.
     *
     * @throws CapsSyntaxException if the text is invalid
     */
    static List<MdsGrant> parseAll(String text) {
        // The word alone is an old form, which the keys of metadata servers still have.
        return GrantParser.parse(
                GrantParser.Dialect.MDS, text.equals("allow") ? "allow rwps" : text, List.of(MdsGrant::read));
    }

    private static @Nullable MdsGrant read(CapsScanner in) {
        if (in.literal("allow") && in.spaces()) {
            for (String spec : SPECS) {
                if (in.literal(spec)) {
                    return read(spec.equals("all") ? "*" : spec, in);
                }
            }
        }
        return null;
    }

    /**
     * Parses the restrictions that follow a grant's permissions. As in Ceph, {@code uid} cannot be combined with
     * {@code fsname} or {@code root_squash}.
     */
    private static MdsGrant read(String letters, CapsScanner in) {
        String fileSystem = value(in, "fsname", CapsScanner::nameOfFileSystem);
        String path = value(in, "path", CapsScanner::stringOrEmpty);
        boolean rootSquash = in.keyword("root_squash");
        String uid = fileSystem == null && !rootSquash ? value(in, "uid", MdsGrant::number) : null;
        List<Long> gids = new ArrayList<>();
        String gid = uid == null ? null : value(in, "gids", MdsGrant::number);
        while (gid != null) {
            gids.add(Long.parseLong(gid));
            gid = in.valueAfter(() -> in.literal(","), () -> number(in));
        }
        return new MdsGrant(
                letters,
                fileSystem == null ? "" : fileSystem,
                Bytes.of(path == null ? "" : path.replaceFirst("^/+", "")),
                rootSquash,
                uid == null ? ANY_USER : Long.parseLong(uid),
                List.copyOf(gids),
                NetworkRestriction.read(in));
    }

    /** Consumes {@code " key=value"} and returns the value, or null if there is none. */
    private static @Nullable String value(CapsScanner in, String key, Function<CapsScanner, @Nullable String> reader) {
        return in.valueAfter(() -> in.keyword(key) && in.literal("="), () -> reader.apply(in));
    }

    /** Consumes an unsigned number of 32 bits. */
    private static @Nullable String number(CapsScanner in) {
        String digits = in.digits();
        return digits != null && digits.length() <= 10 && Long.parseLong(digits) <= 0xffff_ffffL ? digits : null;
    }

    boolean has(char letter) {
        return letters.equals("*") || letters.indexOf(letter) >= 0;
    }

    /** Returns whether a path without a leading slash is this grant's directory or lies below it. */
    boolean covers(Bytes target) {
        if (path.isEmpty()) {
            return true;
        }
        int length = path.get(path.size() - 1) == '/' ? path.size() - 1 : path.size();
        return target.startsWith(path.slice(0, length)) && (target.size() == length || target.get(length) == '/');
    }
}
