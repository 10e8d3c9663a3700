package io.spirula.mds.rank;

import static io.spirula.mds.harness.TestFileSystem.target;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.command.CommandHandlerResult;
import io.spirula.common.command.Json;
import io.spirula.common.message.cephfs.MdsOp;
import io.spirula.common.message.cephfs.RecursiveStats;
import io.spirula.common.message.cephfs.RequestArgs;
import io.spirula.mds.harness.TestFileSystem;
import io.spirula.mds.state.FileTree;
import io.spirula.mds.state.Inode;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that a scrub finds wrong statistics, and only those. */
class ScrubStatisticsTest {
    private final TestFileSystem fs = new TestFileSystem();
    private final FileTree tree = fs.daemon().rank.tree();
    private final Inode directory =
            requireNonNull(tree.cache().cached(target(fs.mkdir(fs.admin, "d")).ino()));

    ScrubStatisticsTest() {
        fs.writeFile("d/f", 1);
        target(fs.mkdir(fs.admin, "d/e"));
        target(fs.await(fs.admin.call(MdsOp.LINK, RequestArgs.NONE, "d/e/link", "d/f", "")));
        target(fs.call(fs.admin, MdsOp.MKSNAP, RequestArgs.NONE, "d//s"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"rbytes", "rfiles", "rsubdirs", "rsnaps", "subdirs"})
    void wrongStatisticsAreReportedUntilTheirRepair(String field) {
        RecursiveStats right = fs.stat("").tree();
        assertThat(summary(scrub("recursive"))).contains("\"statistics_wrong\":0");
        tree.namespace().update(directory, null, now -> {
            now.setTree(now.tree()
                    .plus(new RecursiveStats(
                            field.equals("rbytes") ? 7 : 0,
                            field.equals("rfiles") ? -3 : 0,
                            field.equals("rsubdirs") ? 1 : 0,
                            field.equals("rsnaps") ? 1 : 0,
                            Instant.EPOCH)));
            now.addSubdirectories(field.equals("subdirs") ? 1 : 0);
            now.addFiles(field.equals("subdirs") ? -1 : 0);
        });

        assertThat(summary(scrub("recursive"))).contains("\"statistics_wrong\":1", "\"damage_left\":1");
        assertThat(tree.damage().all()).containsOnlyKeys(directory.ino);
        assertThat(summary(scrub("recursive", "repair"))).contains("\"statistics_wrong\":1", "\"damage_left\":0");
        assertThat(directory.attributes().subdirectories()).isOne();
        fs.restart();
        assertThat(fs.stat("").tree()).isEqualTo(right);
        assertThat(summary(scrub("recursive"))).contains("\"statistics_wrong\":0");
    }

    @Test
    void aDirectoryThatChangesDuringItsScrubIsCountedExactly() {
        for (int i = 0; i < 800; i++) {
            target(fs.make(fs.admin, MdsOp.MKNOD, "d/" + i, "666"));
        }
        fs.tell("flush journal");
        tree.namespace()
                .update(
                        directory,
                        null,
                        now -> now.setTree(now.tree().plus(new RecursiveStats(1, 0, 0, 0, Instant.EPOCH))));

        CompletableFuture<CommandHandlerResult> scrub = scrub("recursive");
        int rounds = 0;
        for (; !scrub.isDone(); rounds++) {
            int i = 4 * rounds;
            var _ = fs.admin.call(MdsOp.RENAME, RequestArgs.NONE, "d/moved" + i, "d/" + i, "");
            var _ = fs.admin.call(MdsOp.RENAME, RequestArgs.NONE, "d/e/" + i, "d/" + (i + 1), "");
            var _ = fs.admin.call(MdsOp.UNLINK, RequestArgs.NONE, "d/" + (i + 2), "", "");
            target(fs.setattr(fs.admin, "d/" + (i + 3), RequestArgs.Setattr.LENGTH, "0", 1000));
            target(fs.mkdir(fs.admin, "d/new" + i));
        }

        assertThat(rounds).isGreaterThan(3);
        assertThat(summary(scrub)).contains("\"statistics_wrong\":1");
        assertThat(tree.damage().all()).containsOnlyKeys(directory.ino);
    }

    private CompletableFuture<CommandHandlerResult> scrub(String... options) {
        return fs.startTell(Json.object()
                .put("prefix", "scrub start")
                .put("path", "/")
                .put("scrubops", List.of(options))
                .put("format", "json"));
    }

    private String summary(CompletableFuture<CommandHandlerResult> scrub) {
        return fs.await(scrub).output().utf8();
    }
}
