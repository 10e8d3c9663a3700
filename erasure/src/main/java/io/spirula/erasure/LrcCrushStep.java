package io.spirula.erasure;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A step of the CRUSH rule that the setting {@code crush-steps} of the lrc plugin describes.
 *
 * @param leaves whether the step chooses devices below the buckets
 * @param type the type of the buckets to choose
 * @param count the number of buckets to choose, or 0 for as many as there are chunks
 */
public record LrcCrushStep(boolean leaves, String type, int count) {
    /**
     * Parses a setting such as {@code [["choose", "rack", 2], ["chooseleaf", "host", 5]]}.
     *
     * @throws InvalidProfileException if the text is not a JSON array of such steps
     */
    public static List<LrcCrushStep> parse(String text) {
        List<?> steps = LrcError.array("crush-steps", text);
        List<LrcCrushStep> parsed = new ArrayList<>();
        for (int i = 0; i < steps.size(); i++) {
            if (!(steps.get(i) instanceof List<?> step)) {
                throw LrcError.ARRAY.refused("element of the array " + text + " must be a JSON array but "
                        + LenientJson.write(steps.get(i)) + " at position " + i + " is of type "
                        + LenientJson.type(steps.get(i)) + " instead");
            }
            parsed.add(parse(text, step));
        }
        return parsed;
    }

    private static LrcCrushStep parse(String text, List<?> step) {
        Object operation = step.isEmpty() ? "" : step.get(0);
        Object type = step.size() < 2 ? "" : step.get(1);
        Object count = step.size() < 3 ? (Object) 0L : step.get(2);
        if (!(operation instanceof String name)) {
            throw LrcError.RULE_OPERATION.refused(wrong(0, operation, step, text, "string"));
        }
        if (!(type instanceof String bucket)) {
            throw LrcError.RULE_TYPE.refused(wrong(1, type, step, text, "string"));
        }
        if (!(count instanceof Long number)) {
            throw LrcError.RULE_COUNT.refused(wrong(2, count, step, text, "int"));
        }
        return new LrcCrushStep(name.equals("chooseleaf"), bucket, number.intValue());
    }

    private static String wrong(int position, @Nullable Object element, List<?> step, String text, String expected) {
        return "element " + position + " of the array " + LenientJson.write(step) + " found in " + text
                + " must be a JSON " + expected + " but is of type " + LenientJson.type(element) + " instead";
    }
}
