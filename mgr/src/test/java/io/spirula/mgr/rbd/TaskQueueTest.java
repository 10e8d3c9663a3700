package io.spirula.mgr.rbd;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.env.ManualReactor;
import io.spirula.mgr.progress.Progress;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class TaskQueueTest {
    @Test
    void aRemovalWithoutAnEndHoldsUpItsOwnNamespaceOnly() {
        List<Task> tasks = List.of(task(1, "a"), task(2, "a"), task(3, "b"));
        List<Object> started = new ArrayList<>();
        Images images = (Images) Proxy.newProxyInstance(
                Images.class.getClassLoader(), new Class<?>[] {Images.class}, (self, method, arguments) -> {
                    if (method.getName().equals("stored")) {
                        return CompletableFuture.completedFuture(new Images.Stored(tasks, 3));
                    }
                    started.add(arguments[0]);
                    return new CompletableFuture<>();
                });
        ManualReactor reactor = new ManualReactor();
        Random random = new Random(1);
        var loaded = new TaskQueue(images, new Progress(reactor.clock(), random, () -> true), reactor, random)
                .load(List.of("p"));
        reactor.settle();
        assertThat(loaded).isDone();
        assertThat(started).containsExactly(tasks.get(0), tasks.get(2));
    }

    private static Task task(int number, String namespace) {
        return new Task(number, "t" + number, false, new ImageSpec("p", namespace, "i" + number), "id");
    }
}
