package io.spirula.it.rules;

import static com.tngtech.archunit.base.DescribedPredicate.describe;
import static com.tngtech.archunit.core.domain.properties.HasName.Predicates.nameMatching;
import static com.tngtech.archunit.lang.conditions.ArchConditions.accessTargetWhere;
import static com.tngtech.archunit.lang.conditions.ArchConditions.be;
import static com.tngtech.archunit.lang.conditions.ArchConditions.dependOnClassesThat;

import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaField;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.lang.ArchCondition;
import java.util.Collection;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * The conditions that {@link ArchitectureTest} forbids. {@link ForbiddenConditionsTest} shows that each one finds
 * offenders.
 */
final class ForbiddenConditions {
    static final ArchCondition<JavaClass> READ_A_CLOCK = use(
            "System.(nanoTime|currentTimeMillis)\\(\\)",
            "time.\\w+.now\\((java.time.ZoneId)?\\)",
            "time.(Clock|InstantSource).system\\w*\\(.*",
            "Date.<init>\\(\\)");

    static final ArchCondition<JavaClass> DRAW_RANDOM_NUMBERS = use(
            "(Splittable|Secure)?Random.<init>\\(\\)",
            "SecureRandom.getInstance.*",
            "RandomGenerator.(getDefault|of)\\(.*",
            "ThreadLocalRandom\\..*",
            "UUID.randomUUID\\(\\)",
            "Math.random\\(\\)",
            "Collections.shuffle\\(java.util.List\\)");

    /**
     * Matches classes that use threads, including calls that take no executor and so use the JDK's common pool or
     * timer.
     */
    static final ArchCondition<JavaClass> USE_THREADS = use(
                    "(CompletableFuture|CompletionStage)\\.\\w+Async\\((?!.*Executor).*",
                    "CompletableFuture.(orTimeout|completeOnTimeout|delayedExecutor)\\(.*",
                    "\\w+.parallel(Stream)?\\(\\)")
            .or(dependOnClassesThat(
                    nameMatching("java.lang.Thread|java.util.Timer|java.util.concurrent.(Executors|ForkJoinPool)")));

    /**
     * Matches public mutable fields. An instance field that holds a collection counts as mutable; constants are assumed
     * to hold immutable ones.
     */
    static final ArchCondition<JavaField> BE_PUBLIC_AND_MUTABLE =
            be(describe("public and mutable", ForbiddenConditions::isPublicAndMutable));

    private ForbiddenConditions() {}

    /**
     * @param signatures patterns for methods of the JDK with their parameter types, without the start of the package
     */
    private static ArchCondition<JavaClass> use(String... signatures) {
        Pattern pattern = Pattern.compile("java\\.(.*\\.)?(" + String.join("|", signatures) + ")");
        return accessTargetWhere(describe(
                "the target matches " + pattern,
                (JavaAccess<?> access) ->
                        pattern.matcher(access.getTarget().getFullName()).matches()));
    }

    private static boolean isPublicAndMutable(JavaField field) {
        JavaClass type = field.getRawType();
        boolean isCollection = type.isAssignableTo(Collection.class) || type.isAssignableTo(Map.class);
        return field.getModifiers().contains(JavaModifier.PUBLIC)
                && (!field.getModifiers().contains(JavaModifier.FINAL)
                        || type.isArray()
                        || isCollection && !field.getModifiers().contains(JavaModifier.STATIC));
    }
}
