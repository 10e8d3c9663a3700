package io.spirula.it.fuzz;

import io.spirula.common.encoding.Bytes;
import java.util.List;
import java.util.function.Predicate;

/**
 * A parser to fuzz.
 *
 * @param refusals the exceptions with which the parser refuses an input cleanly. Any other one is a bug
 * @param seeds valid inputs, which the parser must accept
 * @param parser returns false if the input is refused by a reply or a closed connection
 * @param cleanup releases the parser's threads and ports
 */
public record FuzzTarget(
        List<Class<? extends RuntimeException>> refusals, List<Bytes> seeds, Predicate<Bytes> parser, Runnable cleanup)
        implements AutoCloseable {
    public FuzzTarget(List<Class<? extends RuntimeException>> refusals, List<Bytes> seeds, Predicate<Bytes> parser) {
        this(refusals, seeds, parser, () -> {});
    }

    /** Creates a target for a parser of text in UTF-8. */
    public static FuzzTarget ofText(
            List<Class<? extends RuntimeException>> refusals, List<String> seeds, Predicate<String> parser) {
        return new FuzzTarget(refusals, seeds.stream().map(Bytes::of).toList(), input -> parser.test(input.utf8()));
    }

    boolean accepts(Bytes input) {
        try {
            return parser.test(input);
        } catch (RuntimeException e) {
            if (refusals.stream().noneMatch(refusal -> refusal.isInstance(e))) {
                throw e;
            }
            return false;
        }
    }

    @Override
    public void close() {
        cleanup.run();
    }
}
