package io.spirula.rgw.policy;

import io.spirula.common.http.message.UriEncoding;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The incarnations that the users and roles in an ACL or a policy had when it was stored. A later user or role with the
 * same name does not inherit their grants. A name without a binding, as in the documents of 0.1.0, stands for whoever
 * has it.
 *
 * @param text entries of the form {@code [KIND/OWNER/NAME=INCARNATION]}, which requests search without parsing them
 */
public record PrincipalBindings(String text) {
    public static final PrincipalBindings NONE = new PrincipalBindings("");

    /**
     * The name of the bucket attribute with the bindings of its former owners. The ACLs of objects do not bind the user
     * who owned their bucket at the time.
     */
    public static final String OF_FORMER_OWNERS = "former-owners";

    /** Decodes the result of {@link #toStored}. */
    public static PrincipalBindings ofStored(@Nullable String stored) {
        return stored == null ? NONE : new PrincipalBindings(stored);
    }

    public static PrincipalBindings of(PrincipalName name, String incarnation) {
        return new PrincipalBindings(key(name) + UriEncoding.encode(incarnation) + "]");
    }

    /** Combines bindings. The first one of a name counts. */
    public static PrincipalBindings join(List<PrincipalBindings> all) {
        return new PrincipalBindings(all.stream().map(PrincipalBindings::text).collect(Collectors.joining()));
    }

    /** Returns the stored form, or null if nothing is bound. */
    public @Nullable String toStored() {
        return text.isEmpty() ? null : text;
    }

    /** Returns the binding of one name, or {@link #NONE}. */
    public PrincipalBindings only(PrincipalName name) {
        int start = text.indexOf(key(name));
        return start < 0 ? NONE : new PrincipalBindings(text.substring(start, text.indexOf(']', start) + 1));
    }

    /** Adds the bindings that a replaced policy had for the unused names in its successor, so that they stay closed. */
    public PrincipalBindings keeping(@Nullable String replaced, PolicyDocument successor) {
        Stream<PrincipalBindings> kept = successor.principalNames().stream()
                .filter(name -> only(name).equals(NONE))
                .map(ofStored(replaced)::only);
        return join(Stream.concat(Stream.of(this), kept).toList());
    }

    public PrincipalBindings without(PrincipalName name) {
        return new PrincipalBindings(text.replace(only(name).text, ""));
    }

    /** Returns the names of an identity that are bound to an earlier user or role. */
    List<PrincipalName> reusedBy(Identity identity) {
        return text.isEmpty()
                ? List.of()
                : PrincipalName.of(identity).stream()
                        .filter(name -> {
                            PrincipalBindings bound = only(name);
                            return !bound.equals(NONE) && !bound.equals(of(name, identity.incarnation()));
                        })
                        .toList();
    }

    private static String key(PrincipalName name) {
        return "[" + name.kind() + "/" + UriEncoding.encode(name.owner()) + "/" + UriEncoding.encode(name.name()) + "=";
    }
}
