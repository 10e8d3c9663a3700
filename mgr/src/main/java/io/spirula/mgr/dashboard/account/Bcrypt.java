package io.spirula.mgr.dashboard.account;

import java.nio.charset.StandardCharsets;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.bouncycastle.crypto.generators.OpenBSDBCrypt;

/** The password hash bcrypt, in which Ceph's dashboard stores passwords. Only a password's first 72 bytes count. */
final class Bcrypt {
    /** The bcrypt cost factor of new hashes. Computing one takes about 50 ms of CPU time. */
    private static final int COST = 10;

    private static final int MAX_COST = 14;
    private static final Pattern FORM = Pattern.compile("\\$2[abxy]\\$(\\d\\d)\\$[./A-Za-z0-9]{53}");

    private Bcrypt() {}

    /** Hashes a password. The salt has 16 random bytes. */
    static String hash(String password, byte[] salt) {
        return OpenBSDBCrypt.generate("2b", password.getBytes(StandardCharsets.UTF_8), salt, COST);
    }

    /** Returns whether a string is a well-formed bcrypt hash with a cost factor from 4 to {@link #MAX_COST}. */
    static boolean isHash(String text) {
        Matcher parts = FORM.matcher(text);
        return parts.matches() && Integer.parseInt(parts.group(1)) >= 4 && Integer.parseInt(parts.group(1)) <= MAX_COST;
    }

    /** Returns whether a password matches a bcrypt hash. Returns false if the hash is malformed. */
    static boolean matches(String password, String hash) {
        return isHash(hash) && OpenBSDBCrypt.checkPassword(hash, password.getBytes(StandardCharsets.UTF_8));
    }
}
