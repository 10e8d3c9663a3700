package io.spirula.common.auth.caps;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Parses the parts that the grammars for all services share: lists of grants and quoted words. */
final class GrantParser {
    private GrantParser() {}

    /** The differences between the services' grammars in their blanks and separators. */
    enum Dialect {
        MON("mon", " \n\t", " \n\t", " ", false),
        MGR("mgr", " \n\t", " \n\t", " ", false),
        MDS("mds", " \n\t", "", " ", true),
        OSD("osd", " \n\t\r\f\u000b", " \t", "", true);

        private final String label;
        private final String blanks;
        private final String aroundGrant;
        private final String aroundSeparator;
        /** True if blanks before and after the whole text are ignored. */
        private final boolean skipsBlanks;

        Dialect(String label, String blanks, String aroundGrant, String aroundSeparator, boolean skipsBlanks) {
            this.label = label;
            this.blanks = blanks;
            this.aroundGrant = aroundGrant;
            this.aroundSeparator = aroundSeparator;
            this.skipsBlanks = skipsBlanks;
        }
    }

    /** The parser of one syntactic form of a grant, such as {@code allow rw} or {@code profile rbd}. */
    interface GrantSyntax<G> {
        /** Parses a grant. Returns null if the text has another form; the position is then undefined. */
        @Nullable
        G read(CapsScanner in);
    }

    private static final String ALL_BLANKS = " \n\t\r\f\u000b";

    /**
     * Parses a list of grants.
     *
     * @param forms the forms of a grant, of which the first that matches applies
     * @throws CapsSyntaxException with Ceph's message if the text is invalid
     */
    static <G> List<G> parse(Dialect dialect, String text, List<GrantSyntax<G>> forms) {
        CapsScanner in = new CapsScanner(text, dialect.blanks);
        if (dialect.skipsBlanks) {
            in.run(ALL_BLANKS);
        }
        List<G> grants = new ArrayList<>();
        int end = in.position();
        G next = grant(in, dialect, forms);
        while (next != null) {
            grants.add(next);
            end = in.position();
            next = separator(in, dialect) ? grant(in, dialect, forms) : null;
        }
        in.backTo(end);
        if (dialect.skipsBlanks && !grants.isEmpty()) {
            in.run(ALL_BLANKS);
        }
        if (grants.isEmpty() || !in.atEnd()) {
            boolean namesEnd = in.atEnd() && !dialect.skipsBlanks;
            throw new CapsSyntaxException(dialect.label + " capability parse failed, stopped at "
                    + (namesEnd ? "end" : "'" + in.rest() + "'") + " of '" + text + "'");
        }
        return List.copyOf(grants);
    }

    private static <G> @Nullable G grant(CapsScanner in, Dialect dialect, List<GrantSyntax<G>> forms) {
        in.run(dialect.aroundGrant);
        int start = in.position();
        for (GrantSyntax<G> form : forms) {
            G grant = form.read(in);
            if (grant != null) {
                in.run(dialect.aroundGrant);
                return grant;
            }
            in.backTo(start);
        }
        return null;
    }

    private static boolean separator(CapsScanner in, Dialect dialect) {
        in.run(dialect.aroundSeparator);
        boolean there = in.literal(";") || in.literal(",");
        in.run(there ? dialect.aroundSeparator : "");
        return there;
    }

    /** Returns a text as Ceph prints it: in quotes unless it is a plain word. */
    static String quoted(String text) {
        return text.matches("[A-Za-z0-9_-]*") ? text : '"' + text + '"';
    }
}
