package io.spirula.common.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.encoding.Bytes;
import java.util.List;
import org.junit.jupiter.api.Test;

class CommandInvocationTest {
    /** Upstream Ceph's {@code rbd perf image iostat} sends a stray quote, and Ceph 16.2.15 accepts it. */
    @Test
    void textAfterTheObjectIsIgnored() {
        for (String rest : List.of("\"", " x", "{}")) {
            List<String> command = List.of("{\"prefix\":\"fsid\"}" + rest);
            assertThat(CommandInvocation.parse(command, Bytes.EMPTY, CommandInvocation.Caller.NOBODY)
                            .prefix())
                    .isEqualTo("fsid");
        }
    }
}
