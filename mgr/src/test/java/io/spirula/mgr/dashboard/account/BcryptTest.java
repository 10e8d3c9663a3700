package io.spirula.mgr.dashboard.account;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class BcryptTest {
    @ParameterizedTest
    @CsvSource({
        "'', $2b$05$abcdefghijklmnopqrstuu0oImNDIy4flhldV9YqunRgBAePKmw7m",
        "'a', $2b$04$./ABCDEFGHIJKLMNOPQRSux8Td9/8uwFXUlkiDYgq9RhZVau8K3I6",
        "'a', $2a$04$./ABCDEFGHIJKLMNOPQRSux8Td9/8uwFXUlkiDYgq9RhZVau8K3I6",
        "'a', $2x$04$./ABCDEFGHIJKLMNOPQRSux8Td9/8uwFXUlkiDYgq9RhZVau8K3I6",
        "'a', $2y$04$./ABCDEFGHIJKLMNOPQRSux8Td9/8uwFXUlkiDYgq9RhZVau8K3I6",
        "'correct horse', $2b$06$zzzzzzzzzzzzzzzzzzzzzeofUp1UYc1GYKAvT62cHGgUcacVt7yKG",
        "'grüße', $2b$12$0123456789abcdefghijke1h0LKrq3oF.lypafSwoYTPHOB1sTQv2",
    })
    void aPasswordMatchesTheHashOfAnotherImplementation(String password, String hash) {
        assertTrue(Bcrypt.matches(password, hash));
        assertFalse(Bcrypt.matches(password + "x", hash));
    }

    @Test
    void aNewHashHasItsOwnSaltAndMatchesItsPassword() {
        String hash = Bcrypt.hash("grüße", "0123456789abcdef".getBytes(java.nio.charset.StandardCharsets.US_ASCII));
        assertEquals(60, hash.length());
        assertTrue(Bcrypt.isHash(hash));
        assertTrue(Bcrypt.matches("grüße", hash));
        assertFalse(Bcrypt.matches("grusse", hash));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "secret", "$2b$31$CCCCCCCCCCCCCCCCCCCCC.E5YPO9kmyuRGyh0XouQYb4YMJKvyOeW", "$6$abc$def"})
    void anUnknownOrTooExpensiveHashMatchesNothing(String hash) {
        assertFalse(Bcrypt.matches("", hash));
    }
}
