package io.spirula.common.auth.caps;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.it.support.Tier;
import java.util.Locale;
import java.util.Objects;
import java.util.Random;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ExtendedRegexTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = ' ',
            value = {
                "abc abc true",
                "abc abcd false",
                "a.c axc true",
                "a|bc bc true",
                "^a$ a true",
                "a^b ab false",
                "(ab)* abab true",
                "(ab)* aba false",
                "(ab)+ '' false",
                "a? '' true",
                "a{2} aa true",
                "a{2} aaa false",
                "a{2,} aaaaa true",
                "a{1,2}b aab true",
                "a{1,2}b aaab false",
                "[a-c]+ abcab true",
                "[^a-c] d true",
                "[^a-c] a false",
                "[]x]+ ]x] true",
                "[a-]+ a-a true",
                "[[:digit:]]+ 0129 true",
                "[[:alpha:]_]+ ab_c true",
                "[\\.]+ \\.\\ true",
                "a\\.b a.b true",
                "a\\.b axb false",
                "(a*)* aaa true",
                "(a|b)*c abbac true",
                "^[^/]+/[0-9]+$ 1.2.3.4:0/99 true",
                "^[^/]+/[0-9]+$ 1.2.3.4:0/ false",
                "a|| '' true",
                "(x(y{0,90}|z{0,8})){0,6} xyyxzx true",
                "(x(y{0,90}|z{0,8})){0,6} xxxxxxx false",
                "([a-z]{1,60}\\.){1,12} a.bc. true",
                // RE2 would read these differently.
                "\\d 1 false",
                "\\d d true",
                "\\Qa.\\E QaxE true",
                "[\\w] a false",
                "[a\\]b] ] false",
                "a+? '' true",
                "a** aa true",
                "a{01} a true",
                "[Aa]x|Ay ay false",
                "Ay|[Aa]x ax true",
                "[[.-.]a] - true",
                ". \ud83d\ude00 false",
                ".+ \ud83d\ude00 true",
            })
    void aWholeTextMatchesOrDoesNot(String expression, String text, boolean matches) {
        ExtendedRegex regex = ExtendedRegex.compile(expression);
        assertThat(regex).isNotNull();
        assertThat(regex.matches(text)).isEqualTo(matches);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "(",
                ")",
                "(a",
                "a)",
                "[a",
                "[",
                "*a",
                "+",
                "a{",
                "a{x}",
                "a{2,1}",
                "a{999}",
                "[b-a]",
                "[[:nothing:]]",
                "\\",
                "a|*",
                "(?i)a",
                "(?:a)",
                "a{,2}",
                "[[:word:]]",
                "[[:^alpha:]]"
            })
    void whatIsNoExpressionIsRefused(String expression) {
        assertThat(ExtendedRegex.compile(expression)).isNull();
    }

    @Test
    void aLineBreakIsAnOrdinaryCharacter() {
        assertThat(matches("a.b", "a\nb")).isTrue();
        assertThat(matches("a$", "a\n")).isFalse();
        assertThat(matches("a$.^b", "a\nb")).isFalse();
    }

    @Test
    void emptyPartsCountTowardsTheSize() {
        assertThat(matches("((){40}){40}", "")).isTrue();
        assertThat(ExtendedRegex.compile("((){50}){50}")).isNull();
        assertThat(ExtendedRegex.compile("((a{0}){50}){50}")).isNull();
    }

    @Test
    void theLargestExpressionsCanBeMatched() {
        assertThat(matches("a".repeat(1999), "a".repeat(1999))).isTrue();
        assertThat(matches("a?".repeat(999), "a")).isTrue();
        assertThat(matches("a|".repeat(999) + "b", "b")).isTrue();
        assertThat(ExtendedRegex.compile("a".repeat(2000))).isNull();
    }

    @Test
    void anExpressionThatGrowsTooLargeIsRefused() {
        Random random = new Random(8);
        String expression = expression(random, 2);
        int repetitions = 0;
        while (ExtendedRegex.compile(expression) != null) {
            assertThat(++repetitions).isLessThan(50);
            expression = "(" + expression + "){" + (2 + random.nextInt(9)) + "}";
        }
        assertThat(repetitions).isPositive();
    }

    /** A backtracking engine would need exponential time or overflow its stack with these expressions. */
    @Test
    @Timeout(120)
    @Tag(Tier.CI)
    void aLongTextCostsLittleWhateverTheExpression() {
        Random random = new Random(9);
        for (int i = 0; i < 100; i++) {
            String anything = "(" + expression(random, 3) + "|a|b)*";
            StringBuilder text = new StringBuilder();
            while (text.length() < 10_000) {
                text.append(random.nextInt(3) == 0 ? 'b' : 'a');
            }
            assertThat(matches(anything, text)).as(anything).isTrue();
            assertThat(matches(anything + "e", text)).as(anything + "e").isFalse();
        }
    }

    private static boolean matches(String expression, CharSequence text) {
        ExtendedRegex regex = ExtendedRegex.compile(expression);
        assertThat(regex).as(expression).isNotNull();
        return regex.matches(text.toString());
    }

    @Test
    void itAgreesWithTheJdkWhereBothMeanTheSame() {
        Random random = new Random(7);
        for (int i = 0; i < 20_000; i++) {
            String expression = expression(random, 3);
            String text = text(random);
            ExtendedRegex ours = ExtendedRegex.compile(expression);
            assertThat(ours).as(expression).isNotNull();
            assertThat(ours.matches(text))
                    .as("%s on %s (seed 7, round %d)", expression, text, i)
                    .isEqualTo(Pattern.matches(expression, text));
        }
    }

    private static String expression(Random random, int depth) {
        return switch (random.nextInt(depth > 0 ? 8 : 3)) {
            case 0 -> "a";
            case 1 -> "b";
            case 2 -> random.nextBoolean() ? "." : "[ab]";
            case 3 -> "(" + expression(random, depth - 1) + ")*";
            case 4 -> "(" + expression(random, depth - 1) + "){1,2}";
            case 5 -> "(" + expression(random, depth - 1) + "|" + expression(random, depth - 1) + ")";
            case 6 -> "(" + expression(random, depth - 1) + ")?";
            default -> expression(random, depth - 1) + expression(random, depth - 1);
        };
    }

    private static String text(Random random) {
        StringBuilder text = new StringBuilder();
        for (int i = random.nextInt(7); i > 0; i--) {
            text.append((char) ('a' + random.nextInt(3)));
        }
        return text.toString();
    }

    @Test
    void classesOfCharactersAreThoseOfPosix() {
        for (String name : "Alpha Lower Upper Digit Alnum XDigit Space Blank Punct Graph Print Cntrl".split(" ")) {
            var regex = Objects.requireNonNull(ExtendedRegex.compile("[[:" + name.toLowerCase(Locale.ROOT) + ":]]"));
            for (int c = 0; c < 256; c++) {
                String text = Character.toString(c);
                assertThat(regex.matches(text)).as(name + " " + c).isEqualTo(text.matches("\\p{" + name + "}"));
            }
        }
    }
}
