package io.spirula.it.rules;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noFields;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.lang.ArchRule;
import io.spirula.it.support.Tier;
import java.security.SecureRandom;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks that the rules of {@link ArchitectureTest} can fail: each finds all offenses in a class, and nothing else. */
@Tag(Tier.CI)
class ForbiddenConditionsTest {
    private static final JavaClasses OFFENDER = new ClassFileImporter().importClasses(Offender.class);

    /** A class that violates the architecture rules. ArchUnit only reads it, and it never runs. */
    static final class Offender {
        public int counter;
        public final List<String> names = new ArrayList<>();
        public final String permitted = "";

        List<Object> clocks() {
            return List.of(
                    System.currentTimeMillis(),
                    (LongSupplier) System::nanoTime,
                    Instant.now(),
                    LocalDate.now(ZoneOffset.UTC));
        }

        List<Object> randomNumbers() {
            return List.of(
                    new Random(), new SecureRandom(), UUID.randomUUID(), Math.random(), ThreadLocalRandom.current());
        }

        List<Object> threads(CompletableFuture<String> future) {
            return List.of(
                    CompletableFuture.supplyAsync(String::new),
                    CompletableFuture.runAsync(names::clear),
                    future.thenApplyAsync(String::strip),
                    future.orTimeout(1, TimeUnit.SECONDS),
                    names.parallelStream(),
                    Thread.currentThread());
        }

        List<Object> permitted(CompletableFuture<String> future, Executor reactor) {
            return List.of(new Random(1), future.thenApplyAsync(String::strip, reactor), Instant.ofEpochSecond(1));
        }
    }

    @Test
    void everyClockIsFound() {
        assertThat(violations(noClasses().should(ForbiddenConditions.READ_A_CLOCK)))
                .hasSize(4)
                .allMatch(line -> line.contains(".clocks("));
    }

    @Test
    void everySourceOfRandomNumbersIsFound() {
        assertThat(violations(noClasses().should(ForbiddenConditions.DRAW_RANDOM_NUMBERS)))
                .hasSize(5)
                .allMatch(line -> line.contains(".randomNumbers("));
    }

    @Test
    void everyUseOfAnotherThreadIsFound() {
        assertThat(violations(noClasses().should(ForbiddenConditions.USE_THREADS)))
                .hasSize(6)
                .allMatch(line -> line.contains(".threads("));
    }

    @Test
    void everyPublicMutableFieldIsFound() {
        assertThat(violations(noFields().should(ForbiddenConditions.BE_PUBLIC_AND_MUTABLE)))
                .hasSize(2)
                .noneMatch(line -> line.contains("permitted"));
    }

    private static List<String> violations(ArchRule rule) {
        return rule.evaluate(OFFENDER).getFailureReport().getDetails();
    }
}
