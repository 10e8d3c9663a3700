package io.spirula.crush.text;

import io.spirula.crush.text.CrushStatement.BucketDefinition;
import io.spirula.crush.text.CrushStatement.BucketId;
import io.spirula.crush.text.CrushStatement.BucketItem;
import io.spirula.crush.text.CrushStatement.ChooseArgDefinition;
import io.spirula.crush.text.CrushStatement.ChooseArgsDefinition;
import io.spirula.crush.text.CrushStatement.RuleDefinition;
import io.spirula.crush.text.CrushStatement.Step;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Parses the text form of a map, in which {@link CrushSourceText} has left no comments and only single spaces. Follows
 * the grammar of Ceph's src/crush/grammar.h. Each method consumes the input that it matches, or throws
 * {@link NoMatchException}; the combinators then backtrack. No space is required between words.
 */
final class CrushTextParser {
    private static final Pattern RULE_TYPE = Pattern.compile("replicated|erasure|msr_firstn|msr_indep");
    /** The default min_size and max_size of an MSR rule, which the text maps of newer releases omit. */
    private static final String MSR_MIN_SIZE = "1";

    private static final String MSR_MAX_SIZE = "100";

    private static final Pattern NAME = Pattern.compile("[-_.0-9a-zA-Z]+");
    private static final Pattern POSINT = Pattern.compile("[0-9]+");
    private static final Pattern NEGINT = Pattern.compile("-[0-9]+");
    private static final Pattern INTEGER = Pattern.compile("-?[0-9]+");
    private static final Pattern HASH = Pattern.compile("-?[0-9]+|rjenkins1");

    /**
     * A real number: an optional sign, digits, a point and an exponent. There must be a digit before or after the
     * point, and in an exponent that has begun.
     */
    private static final Pattern REAL = Pattern.compile("[-+]?(?>\\d+\\.?\\d*|\\.\\d+)(?:[eE][-+]?\\d+|(?![eE]))");

    /** Thrown to backtrack when the input at the current position does not match a grammar rule. */
    private static final class NoMatchException extends RuntimeException {
        NoMatchException() {
            super(null, null, false, false);
        }
    }

    private final String text;
    private int at;

    CrushTextParser(String text) {
        this.text = text;
    }

    /** Parses statements up to the first invalid one. {@link #position} then returns where parsing stopped. */
    List<CrushStatement> statements() {
        List<CrushStatement> all = new ArrayList<>();
        all.addAll(many(() -> first(this::tunable, this::device, this::type)));
        all.addAll(many(() -> first(this::bucket, this::rule)));
        all.addAll(many(this::chooseArgs));
        return all;
    }

    int position() {
        return at;
    }

    boolean atEnd() {
        return at == text.length();
    }

    // ---- statements

    private CrushStatement tunable() {
        return new CrushStatement.Tunable(after("tunable", NAME), lexeme(POSINT));
    }

    private CrushStatement device() {
        return new CrushStatement.Device(after("device", POSINT), lexeme(NAME), optional("class", NAME));
    }

    private CrushStatement type() {
        return new CrushStatement.BucketTypeDefinition(after("type", POSINT), lexeme(NAME));
    }

    private CrushStatement bucket() {
        String type = lexeme(NAME);
        String name = lexeme(NAME);
        expect("{");
        List<BucketId> ids = many(() -> new BucketId(after("id", NEGINT), optional("class", NAME)));
        String algorithm = after("alg", NAME);
        List<String> hashes = many(() -> after("hash", HASH));
        List<BucketItem> items =
                many(() -> new BucketItem(after("item", NAME), optional("weight", REAL), optional("pos", POSINT)));
        expect("}");
        return new BucketDefinition(type, name, ids, algorithm, hashes, items);
    }

    private CrushStatement rule() {
        expect("rule");
        String name = attempt(() -> lexeme(NAME));
        expect("{");
        expect("id", "ruleset");
        String id = lexeme(POSINT);
        String type = after("type", RULE_TYPE);
        boolean msr = type.startsWith("msr");
        String minSize = word("min_size") ? lexeme(POSINT) : onlyIf(msr, MSR_MIN_SIZE);
        String maxSize = word("max_size") ? lexeme(POSINT) : onlyIf(msr, MSR_MAX_SIZE);
        List<Step> steps = many(this::step);
        expect("}");
        return onlyIf(
                !steps.isEmpty(), new RuleDefinition(name == null ? "" : name, id, type, minSize, maxSize, steps));
    }

    private Step step() {
        expect("step");
        return first(
                () -> new Step.Take(after("take", NAME), optional("class", NAME)),
                () -> new Step.SetTunableStep(expect(Step.SetTunableStep.NAMES.toArray(String[]::new)), lexeme(POSINT)),
                this::choose,
                () -> new Step.ChooseMsr(after("choosemsr", INTEGER), after("type", NAME)),
                () -> onlyIf(word("emit"), new Step.Emit()));
    }

    private Step choose() {
        boolean leaf = expect("chooseleaf", "choose").equals("chooseleaf");
        boolean firstn = expect("firstn", "indep").equals("firstn");
        return new Step.Choose(leaf, firstn, lexeme(INTEGER), after("type", NAME));
    }

    private ChooseArgsDefinition chooseArgs() {
        return new ChooseArgsDefinition(after("choose_args", POSINT), between("{", this::chooseArg, "}"));
    }

    private ChooseArgDefinition chooseArg() {
        expect("{");
        String bucketId = after("bucket_id", NEGINT);
        List<List<String>> weightSet =
                word("weight_set") ? between("[", () -> between("[", () -> lexeme(REAL), "]"), "]") : null;
        List<String> ids = word("ids") ? between("[", () -> lexeme(INTEGER), "]") : null;
        expect("}");
        return new ChooseArgDefinition(bucketId, weightSet, ids);
    }

    // ---- words

    /** Parses a keyword and its value, and returns the value. */
    private String after(String keyword, Pattern value) {
        expect(keyword);
        return lexeme(value);
    }

    private @Nullable String optional(String keyword, Pattern value) {
        return attempt(() -> after(keyword, value));
    }

    private String lexeme(Pattern pattern) {
        Matcher matcher = pattern.matcher(text).region(afterSpace(), text.length());
        if (!matcher.lookingAt()) {
            throw new NoMatchException();
        }
        at = matcher.end();
        return matcher.group();
    }

    /**
     * Consumes and returns the first of the given keywords that matches the input, or throws {@link NoMatchException}.
     */
    private String expect(String... words) {
        return Stream.of(words).filter(this::word).findFirst().orElseThrow(NoMatchException::new);
    }

    /** Consumes a word if it comes next. */
    private boolean word(String word) {
        int start = afterSpace();
        if (!text.startsWith(word, start)) {
            return false;
        }
        at = start + word.length();
        return true;
    }

    private int afterSpace() {
        int i = at;
        while (i < text.length() && text.charAt(i) == ' ') {
            i++;
        }
        return i;
    }

    // ---- combinators

    private static <T> T onlyIf(boolean matches, T result) {
        if (!matches) {
            throw new NoMatchException();
        }
        return result;
    }

    /** Runs a parser and returns its result. If the input does not match, backtracks and returns null. */
    private <T> @Nullable T attempt(Supplier<T> parser) {
        int start = at;
        try {
            return parser.get();
        } catch (NoMatchException e) {
            at = start;
            return null;
        }
    }

    @SafeVarargs
    private <T> T first(Supplier<T>... alternatives) {
        for (Supplier<T> alternative : alternatives) {
            T result = attempt(alternative);
            if (result != null) {
                return result;
            }
        }
        throw new NoMatchException();
    }

    private <T> List<T> many(Supplier<T> parser) {
        List<T> all = new ArrayList<>();
        for (T next = attempt(parser); next != null; next = attempt(parser)) {
            all.add(next);
        }
        return all;
    }

    private <T> List<T> between(String open, Supplier<T> element, String close) {
        expect(open);
        List<T> elements = many(element);
        expect(close);
        return elements;
    }
}
