package io.spirula.mgr.dashboard.account;

import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The password hash bcrypt, in which Ceph's dashboard stores passwords. Source: Provos and Mazières, "A
 * Future-Adaptable Password Scheme" (1999).
 */
final class Bcrypt {
    /** The cost of new hashes. One takes about 50 ms of one core. */
    private static final int COST = 10;

    private static final int MAX_COST = 14;
    private static final int SALT_BYTES = 16;
    private static final int MAX_PASSWORD_BYTES = 72;
    private static final Pattern FORM = Pattern.compile("\\$2[abxy]\\$(\\d\\d)\\$([./A-Za-z0-9]{22})[./A-Za-z0-9]{31}");
    private static final String ALPHABET = "./ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789";
    private static final byte[] PLAIN = "OrpheanBeholderScryDoubt".getBytes(StandardCharsets.US_ASCII);
    private static final int SUBKEYS = 18;
    private static final int BOX = 256;

    /** Blowfish's initial state: the subkeys and the four boxes. */
    private static final int[] INITIAL = fractionOfPi(SUBKEYS + 4 * BOX);

    private final int[] state = INITIAL.clone();

    private Bcrypt() {}

    /** Hashes a password. The salt has 16 random bytes. */
    static String hash(String password, byte[] salt) {
        return hash(password, salt, COST);
    }

    /** Returns whether a text is a hash of this algorithm that can be computed in a reasonable time. */
    static boolean isHash(String text) {
        Matcher parts = FORM.matcher(text);
        return parts.matches() && Integer.parseInt(parts.group(1)) >= 4 && Integer.parseInt(parts.group(1)) <= MAX_COST;
    }

    /** Returns whether a password has a hash. False if the hash has an unknown form. */
    static boolean matches(String password, String hash) {
        Matcher parts = FORM.matcher(hash);
        if (!isHash(hash) || !parts.matches()) {
            return false;
        }
        String computed = hash(password, decode(parts.group(2)), Integer.parseInt(parts.group(1)));
        // The first characters name the variant of the algorithm. All variants agree for valid UTF-8.
        return MessageDigest.isEqual(
                computed.substring(4).getBytes(StandardCharsets.US_ASCII),
                hash.substring(4).getBytes(StandardCharsets.US_ASCII));
    }

    private static String hash(String password, byte[] salt, int cost) {
        byte[] text = password.getBytes(StandardCharsets.UTF_8);
        byte[] key = Arrays.copyOf(text, Math.min(text.length + 1, MAX_PASSWORD_BYTES));
        byte[] none = new byte[SALT_BYTES];
        Bcrypt cipher = new Bcrypt();
        cipher.expand(key, salt);
        for (long i = 0; i < 1L << cost; i++) {
            cipher.expand(key, none);
            cipher.expand(salt, none);
        }
        byte[] result = new byte[PLAIN.length];
        for (int at = 0; at < result.length; at += 8) {
            long block = (long) word(PLAIN, at) << 32 | word(PLAIN, at + 4) & 0xffffffffL;
            for (int i = 0; i < 64; i++) {
                block = cipher.encrypt(block);
            }
            for (int i = 0; i < 8; i++) {
                result[at + i] = (byte) (block >>> 56 - 8 * i);
            }
        }
        return String.format("$2b$%02d$", cost) + encode(salt) + encode(Arrays.copyOf(result, 23));
    }

    /** Mixes a key and a salt into the state. */
    private void expand(byte[] key, byte[] salt) {
        for (int i = 0; i < SUBKEYS; i++) {
            state[i] ^= word(key, 4 * i);
        }
        long block = 0;
        for (int i = 0; i < state.length; i += 2) {
            block ^= (long) word(salt, 4 * i) << 32 | word(salt, 4 * i + 4) & 0xffffffffL;
            block = encrypt(block);
            state[i] = (int) (block >>> 32);
            state[i + 1] = (int) block;
        }
    }

    private long encrypt(long block) {
        int left = (int) (block >>> 32);
        int right = (int) block;
        for (int i = 0; i < 16; i += 2) {
            left ^= state[i];
            right ^= mixed(left);
            right ^= state[i + 1];
            left ^= mixed(right);
        }
        return (long) (right ^ state[17]) << 32 | (left ^ state[16]) & 0xffffffffL;
    }

    private int mixed(int x) {
        int boxes = SUBKEYS;
        int sum = state[boxes + (x >>> 24)] + state[boxes + BOX + (x >>> 16 & 0xff)];
        return (sum ^ state[boxes + 2 * BOX + (x >>> 8 & 0xff)]) + state[boxes + 3 * BOX + (x & 0xff)];
    }

    /** Returns four bytes of an array that is repeated without end. */
    private static int word(byte[] bytes, int at) {
        int word = 0;
        for (int i = 0; i < 4; i++) {
            word = word << 8 | bytes[(at + i) % bytes.length] & 0xff;
        }
        return word;
    }

    /** Computes the first binary digits of π after the point, as words. Uses Machin's formula. */
    private static int[] fractionOfPi(int words) {
        int guard = 64;
        BigInteger one = BigInteger.ONE.shiftLeft(32 * words + guard);
        BigInteger pi = arcCotangent(5, one)
                .shiftLeft(2)
                .subtract(arcCotangent(239, one))
                .shiftLeft(2)
                .shiftRight(guard);
        int[] digits = new int[words];
        for (int i = 0; i < words; i++) {
            digits[i] = pi.shiftRight(32 * (words - 1 - i)).intValue();
        }
        return digits;
    }

    private static BigInteger arcCotangent(int x, BigInteger one) {
        BigInteger square = BigInteger.valueOf((long) x * x);
        BigInteger power = one.divide(BigInteger.valueOf(x));
        BigInteger sum = power;
        for (int n = 3; power.signum() != 0; n += 2) {
            power = power.divide(square).negate();
            sum = sum.add(power.divide(BigInteger.valueOf(n)));
        }
        return sum;
    }

    private static String encode(byte[] bytes) {
        StringBuilder text = new StringBuilder();
        for (int bit = 0; bit < 8 * bytes.length; bit += 6) {
            int two = (bytes[bit / 8] & 0xff) << 8 | (bit / 8 + 1 < bytes.length ? bytes[bit / 8 + 1] & 0xff : 0);
            text.append(ALPHABET.charAt(two >>> 10 - bit % 8 & 0x3f));
        }
        return text.toString();
    }

    private static byte[] decode(String text) {
        byte[] bytes = new byte[text.length() * 6 / 8];
        for (int bit = 0; bit < 8 * bytes.length; bit++) {
            int value = ALPHABET.indexOf(text.charAt(bit / 6)) >>> 5 - bit % 6 & 1;
            bytes[bit / 8] |= (byte) (value << 7 - bit % 8);
        }
        return bytes;
    }
}
