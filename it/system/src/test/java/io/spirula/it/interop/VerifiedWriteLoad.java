package io.spirula.it.interop;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;

/** Writes objects with different names until it is stopped. Then reads all of them and compares their contents. */
final class VerifiedWriteLoad {
    private static final int MOST_OBJECTS = 100;

    private final AtomicBoolean enough = new AtomicBoolean();
    private final ClusterAdmin operator;
    private final String pool;
    private final CompletableFuture<Integer> runs;

    VerifiedWriteLoad(ClusterAdmin operator, String pool) {
        this.operator = operator;
        this.pool = pool;
        runs = CompletableFuture.supplyAsync(this::write, task -> new Thread(task, "load").start());
    }

    private int write() {
        int run = 0;
        do {
            operator.rados("bench -p " + pool + " 60 write -b 8192 -t 8 --max-objects " + MOST_OBJECTS
                    + " --no-cleanup --run-name " + run++);
        } while (!enough.get());
        return run;
    }

    void verify() {
        enough.set(true);
        int written = runs.join();
        for (int run = 0; run < written; run++) {
            operator.rados("bench -p " + pool + " 60 seq -t 8 --run-name " + run);
        }
        assertThat(operator.rados("-p " + pool + " ls").lines().filter(name -> name.contains("object")))
                .hasSize(written * MOST_OBJECTS);
    }
}
