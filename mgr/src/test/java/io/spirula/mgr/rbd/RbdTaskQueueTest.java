package io.spirula.mgr.rbd;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.env.ManualReactor;
import io.spirula.mgr.progress.ProgressTracker;
import io.spirula.rbd.internal.ImageSpec;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class RbdTaskQueueTest {
    @Test
    void aRemovalWithoutAnEndHoldsUpItsOwnNamespaceOnly() {
        List<ImageTask> tasks = List.of(task(1, "a"), task(2, "a"), task(3, "b"));
        List<Object> started = new ArrayList<>();
        RbdBackend images = (RbdBackend) Proxy.newProxyInstance(
                RbdBackend.class.getClassLoader(), new Class<?>[] {RbdBackend.class}, (self, method, arguments) -> {
                    if (method.getName().equals("stored")) {
                        return CompletableFuture.completedFuture(new RbdBackend.StoredTasks(tasks, 3));
                    }
                    started.add(arguments[0]);
                    return new CompletableFuture<>();
                });
        ManualReactor reactor = new ManualReactor();
        Random random = new Random(1);
        var loaded = new RbdTaskQueue(images, new ProgressTracker(reactor.clock(), random, () -> true), reactor, random)
                .load(List.of("p"));
        reactor.settle();
        assertThat(loaded).isDone();
        assertThat(started).containsExactly(tasks.get(0), tasks.get(2));
    }

    private static ImageTask task(int number, String namespace) {
        return new ImageTask(
                number, "t" + number, ImageTask.Action.REMOVE, new ImageSpec("p", namespace, "i" + number), "id");
    }
}
