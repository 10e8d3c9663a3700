package io.spirula.mds.rank;

import static io.spirula.mds.rank.QuiesceState.FAILED;
import static io.spirula.mds.rank.QuiesceState.QUIESCED;
import static io.spirula.mds.rank.QuiesceState.QUIESCING;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.spirula.common.command.CommandException;
import io.spirula.common.command.CommandHandlerResult;
import io.spirula.common.command.CommandInvocation;
import io.spirula.common.command.Json;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.types.Errno;
import io.spirula.it.support.Tier;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the states and answers of quiesce sets. A request is written as its roots, switches and NAME=VALUE pairs. */
class QuiesceDbTest {
    private static final String TIMES = " timeout=10.0 expiration=20.0";

    private final Map<String, QuiesceState> pauses = new HashMap<>();
    private final Map<Bytes, Bytes> stored = new HashMap<>();
    private QuiesceDb db = new QuiesceDb();
    private long nowNanos;

    private static QuiesceRequest parse(String words) {
        List<String> roots = new ArrayList<>();
        Json json = Json.object().put("prefix", "quiesce db");
        for (String word : words.split(" ", -1)) {
            String[] pair = word.split("=", 2);
            if (word.contains("/")) {
                roots.add(word);
            } else if (pair.length == 1) {
                json.put(word, true);
            } else {
                json.put(pair[0], pair[1].matches("-?[\\d.e]+") ? Json.raw(pair[1]) : pair[1]);
            }
        }
        String text = Json.render(json.put("roots", roots), "json").utf8();
        return QuiesceRequest.of(CommandInvocation.parse(List.of(text), Bytes.EMPTY, CommandInvocation.Caller.NOBODY));
    }

    private CompletableFuture<CommandHandlerResult> start(String words) {
        CompletableFuture<CommandHandlerResult> outcome = new CompletableFuture<>();
        db.submit(parse(words), nowNanos, outcome::complete);
        pass(0);
        return outcome;
    }

    /** Submits a request whose answer the test does not need. */
    private void submit(String words) {
        db.submit(parse(words), nowNanos, outcome -> {});
        pass(0);
    }

    private void pass(long seconds) {
        nowNanos += seconds * 1_000_000_000;
        QuiesceDb.WritesAndReplies effects =
                db.advance(root -> pauses.getOrDefault(root, QUIESCING), Json.object(), nowNanos);
        effects.records().forEach((id, record) -> stored.put(Bytes.of(id), record));
        stored.values().removeIf(Bytes::isEmpty);
        effects.answers().forEach(Runnable::run);
    }

    private void report(String root, QuiesceState state) {
        pauses.put(root, state);
        pass(0);
    }

    private static int errno(CompletableFuture<CommandHandlerResult> outcome) {
        assertThat(outcome).isDone();
        return -outcome.join().result();
    }

    private int errno(String words) {
        return errno(start(words));
    }

    private JsonNode sets(String words) {
        try {
            return new ObjectMapper()
                    .readTree(start(words).join().output().utf8())
                    .path("sets");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private String state(String id) {
        return sets("set_id=" + id).at("/" + id + "/state/name").asText();
    }

    private void quiesce(String words) {
        pauses.put("/a", QUIESCED);
        assertThat(errno("/a await " + words + TIMES)).isZero();
    }

    @Test
    void anAnswerHasTheFieldsOfCeph() {
        submit("set_id=s file:/a //b/" + TIMES);
        pass(1);
        report("/a", QUIESCED);
        pass(2);

        CommandHandlerResult outcome = start("set_id=s exclude /b").join();

        assertThat(outcome.text()).isEmpty();
        assertThat(outcome.output().utf8()).isEqualToIgnoringWhitespace("""
                {"set_version": 3, "sets": {"s": {"version": 3, "age_ref": 0.0,
                  "state": {"name": "QUIESCED", "age": 0.0}, "timeout": 10.0, "expiration": 20.0, "members": {
                    "file:/a": {"excluded": false, "state": {"name": "QUIESCED", "age": 2.0}},
                    "file:/b": {"excluded": true, "state": {"name": "QUIESCING", "age": 3.0}}}}}}""");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "set_id=s include exclude",
                "set_id=s release /a",
                "set_id=s cancel /a",
                "set_id=s query /a",
                "set_id=s reset",
                "reset /a",
                "cancel",
                "release",
                "exclude",
                "exclude /a",
                "await",
                "timeout=1.0",
                "cancel all if_version=1",
                "/a if_version=1",
                "/a timeout=-1.0",
                "/a/../b",
                "inode:/1"
            })
    void argumentsThatDoNotFitAreRefused(String words) {
        assertThatThrownBy(() -> parse(words))
                .matches(e -> e instanceof CommandException r && r.errno() == Errno.EINVAL);
    }

    @ParameterizedTest
    @CsvSource({
        "QUIESCING, release, EPERM, QUIESCING",
        "QUIESCING, await_for=0.0, EINPROGRESS, QUIESCING",
        "QUIESCING, cancel await, EPERM, CANCELED",
        "QUIESCING, timeout=0.0 await, ETIMEDOUT, TIMEDOUT",
        "QUIESCED, release await, 0, RELEASED",
        "QUIESCED, release if_version=77, ESTALE, QUIESCED",
        "QUIESCED, /a if_version=0, ESTALE, QUIESCED",
        "QUIESCED, expiration=0.0 await, 0, EXPIRED",
        "QUIESCED, /b, 0, QUIESCING",
        "QUIESCED, reset /a, 0, QUIESCED",
        "QUIESCED, exclude /a, 0, CANCELED",
        "FAILED, release, EPERM, FAILED",
        "FAILED, /a, EPERM, FAILED",
        "FAILED, timeout=1.0, EPERM, FAILED",
        "FAILED, await, EPERM, FAILED",
        "FAILED, reset /b, 0, QUIESCING"
    })
    void theStateDecidesWhatARequestDoes(QuiesceState before, String words, String error, String after) {
        submit("set_id=s /a" + TIMES);
        report("/a", before);

        int errno = errno("set_id=s " + words);

        assertThat(errno == 0 ? "0" : Errno.nameOf(errno)).isEqualTo(error);
        assertThat(state("s")).isEqualTo(after);
    }

    @Test
    void aMissingSetCanBeQueriedButNotChanged() {
        assertThat(errno("set_id=s query")).isZero();
        assertThat(List.of("release", "cancel", "await", "/a if_version=3"))
                .allMatch(words -> errno("set_id=s " + words) == Errno.ENOENT);
        assertThat(sets("query all")).isEmpty();
    }

    @Test
    void eachMemberHasItsOwnTimeout() {
        submit("set_id=s /a" + TIMES);
        pass(9);
        CompletableFuture<CommandHandlerResult> awaited = start("set_id=s /b await");
        report("/a", QUIESCED);
        pass(9);
        assertThat(awaited).isNotDone();
        assertThat(db.deadlineNanos()).isEqualTo(19_000_000_000L);

        pass(1);

        assertThat(errno(awaited)).isEqualTo(Errno.ETIMEDOUT);
        assertThat(db.roots()).isEmpty();
    }

    @Test
    void onlyAnAwaitPostponesTheExpiration() {
        quiesce("set_id=s");
        pass(19);
        assertThat(errno("set_id=s await")).isZero();
        pass(19);
        assertThat(errno("set_id=s /a" + TIMES)).isZero();
        assertThat(db.roots()).containsExactly("/a");

        pass(1);

        assertThat(db.roots()).isEmpty();
        assertThat(errno("set_id=s release")).isEqualTo(Errno.EPERM);
    }

    @Test
    void hugeTimesDoNotOverflow() {
        nowNanos = 1_800_000_000_000_000_000L;
        submit("set_id=s /a timeout=1e300 expiration=1e300");
        report("/a", QUIESCED);
        assertThat(state("s")).isEqualTo("QUIESCED");
    }

    @ParameterizedTest
    @CsvSource({"set_id=s /b, EINTR", "set_id=s cancel, ECANCELED", "cancel all, ECANCELED", "query, EBADF"})
    void anAwaitTellsWhyItEnds(String words, String error) {
        CompletableFuture<CommandHandlerResult> awaited = start("set_id=s /a await" + TIMES);
        submit(words);
        report("/a", FAILED);
        assertThat(Errno.nameOf(errno(awaited))).isEqualTo(error);
    }

    @Test
    void aDirectoryStaysPausedUntilItsLastSetEnds() {
        quiesce("set_id=s");
        quiesce("set_id=t");
        submit("set_id=s release");
        assertThat(db.roots()).containsExactly("/a");
        assertThat(sets("query").fieldNames()).toIterable().containsExactly("t");
        assertThat(sets("all").fieldNames()).toIterable().containsExactly("s", "t");
    }

    @Test
    void aSuccessorKeepsTheResultsAndLetsTheActiveSetsFail() {
        quiesce("set_id=done");
        submit("set_id=done release");
        quiesce("set_id=s");
        long version = sets("set_id=s").at("/s/version").asLong();
        stored.put(Bytes.of("damaged"), Bytes.of("x"));

        db = new QuiesceDb();
        db.load(stored, nowNanos);
        pass(0);

        assertThat(errno("set_id=done release")).isZero();
        assertThat(errno("set_id=s /a" + TIMES)).isEqualTo(Errno.EPERM);
        assertThat(errno("set_id=s release")).isEqualTo(Errno.EPERM);
        assertThat(List.of(state("s"), state("damaged"))).containsOnly("FAILED");
        assertThat(sets("set_id=s").at("/s/version").asLong()).isGreaterThan(version);
    }

    @Test
    void aLimitedKeyUsesOnlyItsOwnSets() {
        quiesce("set_id=theirs owner=other");
        quiesce("set_id=mine owner=tenant own_only");
        for (String words : List.of("query", "release", "cancel", "expiration=99.0", "await", "reset /b")) {
            assertThat(errno("set_id=theirs owner=tenant own_only " + words)).isEqualTo(Errno.EACCES);
        }
        assertThat(sets("set_id=theirs owner=tenant own_only")).isEmpty();
        assertThat(sets("all owner=tenant own_only").fieldNames()).toIterable().containsExactly("mine");

        submit("cancel all owner=tenant own_only");

        assertThat(List.of(state("theirs"), state("mine"))).containsExactly("QUIESCED", "CANCELED");
    }

    @Test
    void aSetGoesToTheKeyThatAddsMembers() {
        quiesce("set_id=s owner=tenant own_only");
        submit("set_id=s /b owner=admin");
        assertThat(errno("set_id=s timeout=99.0 owner=tenant own_only")).isEqualTo(Errno.EACCES);
    }

    @Test
    @Tag(Tier.CI)
    void setsAndAwaitsAreBoundedAndNoKeyErasesTheResultsOfAnother() {
        String many = IntStream.range(0, 3000).mapToObj(i -> "/" + i).collect(Collectors.joining(" "));
        submit("set_id=result /a owner=quiet");
        assertThat(errno("set_id=large owner=busy " + many + TIMES)).isZero();
        assertThat(errno("owner=busy " + many + TIMES)).isEqualTo(Errno.EDQUOT);
        for (int i = 0; i < QuiesceDb.MAX_AWAITS_PER_KEY; i++) {
            assertThat(start("set_id=large owner=busy await")).isNotDone();
        }
        assertThat(errno("set_id=large owner=busy await")).isEqualTo(Errno.EAGAIN);
        assertThat(errno("set_id=large owner=busy cancel")).isZero();

        for (int i = 0; i < 20; i++) {
            assertThat(errno("owner=busy " + many)).isZero();
        }

        assertThat(stored).hasSizeLessThan(12).containsKey(Bytes.of("result"));
        assertThat(IntStream.range(0, 9).map(i -> errno("owner=key" + i + " " + many + TIMES)))
                .startsWith(0)
                .endsWith(Errno.ENOSPC);
    }
}
