package io.spirula.it.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.it.interop.Await;
import io.spirula.it.interop.Shell;
import io.spirula.it.interop.UpstreamCeph;
import io.spirula.it.interop.UpstreamCluster;
import io.spirula.it.interop.VstartCluster;
import io.spirula.it.support.Tier;
import io.spirula.it.tier.SystemTest;
import io.spirula.tools.ceph.TypedCommand;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Compares the output and exit codes of Spirula's {@code ceph} with upstream Ceph's on the same cluster: valid and
 * invalid command lines, help, completion, formats, and the interactive mode.
 */
@SystemTest
@Tag(Tier.Nightly.PROGRAMS)
class OurCommandLineTest {
    private static final String CEPH = VstartCluster.BIN.resolve("ceph").toString();
    private static UpstreamCluster cluster;

    @BeforeAll
    static void start() throws IOException {
        UpstreamCeph.require();
        cluster = UpstreamCluster.startWithAllModules(1, "");
        // The help and the suggestions change when the manager has loaded its modules.
        Await.that(
                "the commands of the manager's modules",
                () -> cluster.shell().run("ceph", "osd", "pool", "--help").out(),
                help -> help.contains("autoscale-status"));
    }

    @AfterAll
    static void stop() throws IOException {
        if (cluster != null) {
            cluster.close();
        }
    }

    private static String shown(Shell.Result r) {
        return "exit code " + r.code() + "\n" + r.out() + r.err();
    }

    private static void check(List<String> words, List<String> wrong) {
        String upstream = shown(run("ceph", words)).replace("/usr/bin/ceph", "ceph");
        String ours = shown(run(CEPH, words));
        if (!upstream.equals(ours)) {
            wrong.add(words + "\nupstream: " + upstream + "\nours: " + ours);
        }
    }

    private static Shell.Result run(String program, List<String> words) {
        List<String> all = new ArrayList<>(List.of(program));
        all.addAll(words);
        return cluster.shell().run(all);
    }

    @Test
    void linesAreAnsweredAsByUpstreamsTool() {
        List<String> wrong = new ArrayList<>();
        String socket = cluster.conf().resolveSibling("run/osd.0.asok").toString();
        for (String line : new String[] {
            "fsid",
            "fsid -f json",
            "fsid -f json-pretty",
            "fsid -f plain",
            "fsid -f xml",
            "fsid -f xml-pretty",
            "fsid -f yaml",
            "osd ls",
            "osd",
            "nonsense",
            "osd pool create",
            "osd pool create x many",
            "osd pool create x 4 5 6 7 8 9",
            "osd tree up down bogus",
            "osd stat --bogus",
            "osd out",
            "osd lost 0",
            "osd lost x",
            "osd set nonsense",
            "osd set noout",
            "osd unset noout",
            "health det",
            "tell",
            "tell osd.0",
            "tell osd.0 version",
            "tell osd.77 version",
            "tell osd.x version",
            "tell mon.zz version",
            "tell mgr version",
            "tell osd.0 dump_tenants",
            "tell foo.1 version",
            "tell osd.0 help",
            "daemon",
            "daemon osd.0",
            "daemon /tmp/nothing version",
            "daemon " + socket + " config get osd_max_backfills",
            "--admin-daemon " + socket + " config get osd_max_backfills",
            "config-key set k v -i /nonexistent",
            "osd getmap -o /nonexistent/x",
            "--completion osd pool",
            "--completion o",
            "--completion osd set no",
            "--completion health d",
        }) {
            check(TypedCommand.words(line), wrong);
        }
        check(List.of(""), wrong);
        check(List.of("osd", ""), wrong);
        assertThat(String.join("\n\n", wrong)).isEmpty();
    }

    @Test
    void helpIsLaidOutAsUpstreams() {
        assertThat(run(CEPH, List.of("--help")).out()).startsWith("\n General usage: \n ==============\nusage: ceph");
        for (String line :
                new String[] {"--help", "osd --help", "osd pool --help", "config -h", "nothing --help", "-w --help"}) {
            assertThat(helpOf(run(CEPH, TypedCommand.words(line))))
                    .as(line)
                    .isEqualTo(helpOf(run("ceph", TypedCommand.words(line))));
        }
    }

    /** Returns the help text after the options, which differ between the programs. */
    private static String helpOf(Shell.Result r) {
        String out = r.ok().out();
        return out.substring(out.indexOf("\n Monitor commands: \n"));
    }

    @Test
    void linesReadOneByOneAreAnsweredAsByUpstreamsTool() {
        String lines = "printf 'fsid\\nosd ls\\nno such\\n\\nosd set noin\\nquit\\n' | ";
        Shell.Result upstream = cluster.shell().run("sh", "-c", lines + "ceph");
        Shell.Result ours = cluster.shell().run("sh", "-c", lines + CEPH);
        assertThat(ours.out()).isEqualTo(upstream.out());
        assertThat(ours.code()).isEqualTo(upstream.code());
        assertThat(ours.err()).contains("Error EINVAL: invalid command");
    }

    @Test
    void whatIsUsedWronglyIsSaidWithTheUsage() {
        for (String line : new String[] {"osd ls -f bogus", "osd ls -f"}) {
            Shell.Result upstream = run("ceph", TypedCommand.words(line));
            Shell.Result ours = run(CEPH, TypedCommand.words(line));
            assertThat(ours.code()).isEqualTo(upstream.code());
            assertThat(ours.err()).startsWith("usage: ceph ").endsWith(last(upstream.err()) + "\n");
        }
    }

    private static String last(String text) {
        return text.lines().reduce("", (a, b) -> b);
    }

    @Test
    void wordsAreUtf8WhateverTheLocaleAndNothingElse() {
        for (String locale : new String[] {"C", "POSIX", "C.UTF-8", ""}) {
            Shell shell = new Shell(Map.of("CEPH_CONF", cluster.conf().toString(), "LC_ALL", locale));
            // The test's own JVM may run in a locale in which it cannot pass such a word.
            String word = "\"$(printf 'gr\\303\\266\\303\\237er')\"";
            assertThat(shell.run("sh", "-c", CEPH + " osd pool get " + word + " size")
                            .err())
                    .as(locale)
                    .contains("unrecognized pool 'größer'");
            Shell.Result bytes = shell.run("sh", "-c", CEPH + " osd pool create \"$(printf 'a\\377b')\"");
            assertThat(bytes.code()).isEqualTo(1);
            assertThat(bytes.err()).isEqualTo("ceph: word 4 is not valid UTF-8\n");
        }
    }
}
