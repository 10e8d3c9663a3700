package io.spirula.rgw.stream;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.source.tree.AnnotationTree;
import com.sun.source.tree.BlockTree;
import com.sun.source.tree.CompilationUnitTree;
import com.sun.source.tree.ConditionalExpressionTree;
import com.sun.source.tree.ExpressionStatementTree;
import com.sun.source.tree.MemberSelectTree;
import com.sun.source.tree.MethodInvocationTree;
import com.sun.source.tree.NewArrayTree;
import com.sun.source.tree.NewClassTree;
import com.sun.source.tree.Tree;
import com.sun.source.tree.VariableTree;
import com.sun.source.util.JavacTask;
import com.sun.source.util.TreeScanner;
import io.spirula.it.support.Tier;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;
import javax.tools.JavaCompiler;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Checks the rules for the gateway's asynchronous code in docs/ARCHITECTURE.md. Error Prone refuses a future that is
 * dropped; this test closes the ways around that check.
 */
@Tag(Tier.CI)
class AsyncStyleTest {
    private static final List<CompilationUnitTree> GATEWAY = parse(Path.of("src/main/java"));

    enum Rule {
        /** A local array of one element, or a local atomic, that lets a lambda change a variable. */
        MUTABLE_CAPTURE(tree -> tree instanceof BlockTree block
                && block.getStatements().stream()
                        .anyMatch(statement -> statement instanceof VariableTree local && isBox(local))),
        /** The outcome of a conditional write as a result or null, or a loop whose steps may complete with null. */
        NULL_AS_RETRY(tree -> tree instanceof ConditionalExpressionTree choice
                        && choice.getCondition().toString().matches("held|won|done")
                        && (choice.getTrueExpression().getKind() == Tree.Kind.NULL_LITERAL
                                || choice.getFalseExpression().getKind() == Tree.Kind.NULL_LITERAL)
                || tree instanceof VariableTree step
                        && step.getName().toString().matches("step|attempt")
                        && String.valueOf(step.getType())
                                .matches("\\w*(Function|Supplier)<.*CompletableFuture<@Nullable.*")),
        /** A chain of futures that ends elsewhere than in {@link BackgroundTasks}. */
        END_OF_CHAIN(tree ->
                tree instanceof ExpressionStatementTree statement && calls(statement.getExpression(), "exceptionally")
                        || calls(tree, "whenDone")
                        || tree instanceof VariableTree local
                                && local.getType() == null
                                && local.getInitializer() instanceof MethodInvocationTree
                                && local.getName().toString().matches("|_|unused.*")
                        || tree instanceof AnnotationTree && tree.toString().contains("FutureReturnValueIgnored"));

        private final Predicate<Tree> isBrokenBy;

        Rule(Predicate<Tree> isBrokenBy) {
            this.isBrokenBy = isBrokenBy;
        }
    }

    @Test
    void noLambdaChangesAVariableThroughABox() {
        assertThat(GATEWAY).hasSizeGreaterThan(100);
        assertThat(offenders(GATEWAY, Rule.MUTABLE_CAPTURE))
                .as("pass the state through Loop.iterate, or give it a class")
                .isEmpty();
    }

    @Test
    void nullNeverMeansAgain() {
        assertThat(offenders(GATEWAY, Rule.NULL_AS_RETRY))
                .as("return an Attempt or a Step")
                .isEmpty();
    }

    @Test
    void backgroundWorkGoesThroughBackgroundTasks() {
        List<CompilationUnitTree> checked = GATEWAY.stream()
                // The network drivers use Netty's futures, whose failures end a connection.
                .filter(file -> !String.valueOf(file.getPackageName()).matches(".*\\.(http|kafka)"))
                .toList();
        assertThat(offenders(checked, Rule.END_OF_CHAIN))
                .as("start it with BackgroundTasks, unless the failure reaches a caller that waits for it")
                .containsExactlyInAnyOrder(
                        "BackgroundTasks",
                        // These complete a future that a caller waits for.
                        "ResponseKeepAlive",
                        "RowUpdateQueues",
                        "ShardReadBatcher",
                        "ShardWriteBatcher",
                        "UserLane",
                        // These release memory or a timer when a request's future has ended.
                        "AdmissionControl",
                        "DiskIoTimeouts",
                        "BlobReader",
                        // Its timer runs on a thread of the import, and a failed renewal stops the import.
                        "ImportLock",
                        // These keep a failure for the status of the sync, and it is counted from there.
                        "SyncOutbox",
                        "SyncTaskRunner",
                        // This one has a thread of its own, which logs its failures.
                        "OpsLogWriter");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            MUTABLE_CAPTURE | int[] count = {0};
            MUTABLE_CAPTURE | var last = new String[1];
            MUTABLE_CAPTURE | var sum = new AtomicLong();
            NULL_AS_RETRY   | return commit().thenApply(held -> held ? result : null);
            NULL_AS_RETRY   | Supplier<CompletableFuture<@Nullable T>> attempt;
            END_OF_CHAIN    | split().exceptionally(error -> null);
            END_OF_CHAIN    | Futures.whenDone(split(), (done, error) -> {});
            END_OF_CHAIN    | var _ = split();
            END_OF_CHAIN    | @SuppressWarnings("FutureReturnValueIgnored") int x;
            """)
    void eachRuleFindsWhatItForbids(Rule rule, String code, @TempDir Path directory) throws IOException {
        Files.writeString(directory.resolve("Sample.java"), "class Sample { Object run() { " + code + " } }");

        assertThat(offenders(parse(directory), rule)).containsExactly("Sample");
    }

    private static boolean isBox(VariableTree local) {
        if (local.getInitializer() instanceof NewArrayTree array) {
            return array.getInitializers() != null
                    ? array.getInitializers().size() == 1
                    : array.getDimensions().toString().equals("1");
        }
        return local.getInitializer() instanceof NewClassTree made
                && made.getIdentifier().toString().startsWith("Atomic");
    }

    private static boolean calls(Tree tree, String method) {
        return tree instanceof MethodInvocationTree call
                && call.getMethodSelect() instanceof MemberSelectTree member
                && member.getIdentifier().contentEquals(method);
    }

    /** Returns the names of the classes whose files break a rule. */
    private static Set<String> offenders(List<CompilationUnitTree> files, Rule rule) {
        Set<String> found = new TreeSet<>();
        for (CompilationUnitTree file : files) {
            String name = Path.of(file.getSourceFile().toUri())
                    .getFileName()
                    .toString()
                    .replace(".java", "");
            new TreeScanner<Boolean, Boolean>() {
                @Override
                public Boolean scan(Tree tree, Boolean unused) {
                    if (tree != null && rule.isBrokenBy.test(tree)) {
                        found.add(name);
                    }
                    return super.scan(tree, unused);
                }
            }.scan(file, true);
        }
        return found;
    }

    private static List<CompilationUnitTree> parse(Path directory) {
        JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
        try (Stream<Path> all = Files.walk(directory);
                StandardJavaFileManager files = compiler.getStandardFileManager(null, null, StandardCharsets.UTF_8)) {
            var sources = files.getJavaFileObjectsFromPaths(
                    all.filter(file -> file.toString().endsWith(".java")).toList());
            List<CompilationUnitTree> parsed = new ArrayList<>();
            ((JavacTask) compiler.getTask(null, files, null, List.of("-proc:none"), null, sources))
                    .parse()
                    .forEach(parsed::add);
            return parsed;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
