package io.spirula.mgr.dashboard.account;

import java.nio.charset.StandardCharsets;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.bouncycastle.crypto.generators.OpenBSDBCrypt;

/** The password hash bcrypt, in which Ceph's dashboard stores passwords. Only a password's first 72 bytes count. */
final class Bcrypt {
    /** The cost of new hashes. One takes about 50 ms of one core. */
    private static final int COST = 10;

    private static final int MAX_COST = 14;
    private static final Pattern FORM = Pattern.compile("\\$2[abxy]\\$(\\d\\d)\\$[./A-Za-z0-9]{53}");

    private Bcrypt() {}

    /** Hashes a password. The salt has 16 random bytes. */
    static String hash(String password, byte[] salt) {
        return OpenBSDBCrypt.generate("2b", password.getBytes(StandardCharsets.UTF_8), salt, COST);
    }

    /** Returns whether a text is a hash of this algorithm that can be computed in a reasonable time. */
    static boolean isHash(String text) {
        Matcher parts = FORM.matcher(text);
        return parts.matches() && Integer.parseInt(parts.group(1)) >= 4 && Integer.parseInt(parts.group(1)) <= MAX_COST;
    }

    /** Returns whether a password has a hash. False if the hash has an unknown form. */
    static boolean matches(String password, String hash) {
        return isHash(hash) && OpenBSDBCrypt.checkPassword(hash, password.getBytes(StandardCharsets.UTF_8));
    }
}
