package io.spirula.rgw.operation;

import io.spirula.rgw.policy.Action;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The actions of an operation. The operation can neither commit nor answer until its main action has been allowed, and
 * cannot ask for an action that is missing here.
 *
 * @param name the name of the main action
 * @param action the main action; null if policies cannot name it
 * @param isOnTarget whether the main action is judged on the request's target before the operation runs
 * @param conditional the actions that only some requests need, such as s3:PutObjectTagging for an upload with tags
 */
public record DeclaredRights(String name, @Nullable Action action, boolean isOnTarget, List<Action> conditional) {
    /** Allows nothing. A request has this declaration until its operation is known. */
    public static final DeclaredRights NONE = new DeclaredRights("", null, false, List.of());

    /** Declares an action on the bucket or the object that a request addresses. */
    public static DeclaredRights onTarget(Action action, Action... conditional) {
        return new DeclaredRights(action.toString(), action, true, List.of(conditional));
    }

    /** Declares an action on resources that the operation must first read from the body or look up. */
    public static DeclaredRights afterLookup(Action action, Action... conditional) {
        return new DeclaredRights(action.toString(), action, false, List.of(conditional));
    }

    /** Declares a single right, such as an admin capability. */
    public static DeclaredRights of(Right right) {
        return new DeclaredRights(right.actionName(), right.action(), false, List.of());
    }

    boolean includes(Right right) {
        if (right.actionName().isEmpty()) {
            return right instanceof Right.Restriction;
        }
        return right.actionName().equals(name)
                || conditional.stream()
                        .anyMatch(other -> other == right.action() || other.ofVersion() == right.action());
    }

    boolean isSatisfiedBy(Right right) {
        return !(right instanceof Right.Restriction) && right.actionName().equals(name);
    }
}
