package io.spirula.tools.rados;

import static io.spirula.tools.rados.RadosInvocation.attempt;
import static io.spirula.tools.rados.RadosInvocation.fetch;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.json.JsonFormatter;
import io.spirula.common.maps.pool.PgPool;
import io.spirula.librados.ClusterAccess;
import io.spirula.librados.IoCtx;
import io.spirula.librados.ListedObject;
import io.spirula.librados.internal.RadosCalls;
import io.spirula.librados.striper.Striper;
import io.spirula.tools.CommandFailed;
import java.io.PrintStream;
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** The commands on whole pools, such as listing and copying all objects. */
final class PoolCommands {
    private static final int MAX_REMOVALS_IN_FLIGHT = 32;

    private PoolCommands() {}

    static void lspools(RadosInvocation s) {
        s.rados().pools().forEach(s.out()::println);
    }

    /** Creates a pool. Ceph has removed this command in pacific. */
    static void mkpool(RadosInvocation s) {
        String pool = s.word(0);
        attempt("error creating pool " + pool, () -> s.rados().createPool(pool));
        s.out().println("successfully created pool " + pool);
    }

    static void rmpool(RadosInvocation s) {
        String pool = s.word(0);
        boolean sure = s.words().size() > 1
                && s.words().get(1).equals(pool)
                && s.arguments().has("--yes-i-really-really-mean-it");
        if (!sure) {
            throw new CommandFailed("""
                WARNING:
                  This will PERMANENTLY DESTROY an entire pool of objects with no way back.
                  To confirm, pass the pool to remove twice, followed by
                  --yes-i-really-really-mean-it\
                """);
        }
        attempt("error deleting pool " + pool, () -> s.rados().deletePool(pool));
        s.out().println("successfully deleted pool " + pool);
    }

    static void ls(RadosInvocation s) {
        String pool =
                CommandFailed.required(s.arguments().find("pool"), "either pool name or pg id needs to be specified");
        IoCtx io = fetch("error opening pool " + pool, () -> s.rados().ioCtx(pool));
        boolean all = s.arguments().has("--all") && !s.arguments().has("--default");
        String namespace = s.arguments().find("namespace");
        io = all ? io.withAllNamespaces() : namespace != null ? io.withNamespace(namespace) : io;
        String format = s.arguments().get("format", "plain");
        Iterator<ListedObject> objects =
                (s.arguments().has("--striper") ? Striper.of(io).objects() : io.objects()).iterator();
        if (format.equals("plain")) {
            lsPlain(objects, all, s.out());
        } else {
            lsJson(objects, format.equals("json-pretty"), s.out());
        }
    }

    private static void lsPlain(Iterator<ListedObject> objects, boolean all, PrintStream out) {
        while (objects.hasNext()) {
            ListedObject o = objects.next();
            if (all) {
                out.writeBytes(o.namespace().toArray());
                out.write('\t');
            }
            out.writeBytes(o.name().toArray());
            if (!o.locatorKey().isEmpty()) {
                out.write('\t');
                out.writeBytes(o.locatorKey().toArray());
            }
            out.write('\n');
        }
    }

    /** Prints a JSON array one element at a time, because a pool's listing may not fit into memory. */
    static void lsJson(Iterator<ListedObject> objects, boolean pretty, PrintStream out) {
        out.print('[');
        String separator = "";
        while (objects.hasNext()) {
            ListedObject o = objects.next();
            JsonFormatter json = pretty ? JsonFormatter.pretty() : JsonFormatter.compact();
            json.openObject("object")
                    .put("namespace", o.namespace().utf8())
                    .put("name", o.name().utf8());
            if (!o.locatorKey().isEmpty()) {
                json.put("locator", o.locatorKey().utf8());
            }
            json.close();
            out.print(separator + (pretty ? "\n" + json.toString().indent(4).stripTrailing() : json.toString()));
            separator = ",";
        }
        out.print(pretty ? "\n]\n" : "]");
    }

    static void purge(RadosInvocation s) {
        String pool = s.word(0);
        if (!s.arguments().has("--yes-i-really-really-mean-it")) {
            throw new CommandFailed("""
                WARNING:
                  This will PERMANENTLY DESTROY all objects from a pool with no way back.
                  To confirm, follow pool with --yes-i-really-really-mean-it\
                """);
        }
        IoCtx io = s.rados().ioCtx(pool);
        s.out().println("Warning: using slow linear search");
        s.out().println(removeAll(io.withAllNamespaces().objects(), io));
        s.out().println("successfully purged pool " + pool);
    }

    /** Removes the listed objects concurrently. Returns the line that reports their number. */
    static String removeAll(Stream<ListedObject> listed, IoCtx io) {
        Iterator<ListedObject> objects = listed.iterator();
        ArrayDeque<CompletableFuture<Void>> inFlight = new ArrayDeque<>();
        long removed = 0;
        while (objects.hasNext()) {
            ListedObject o = objects.next();
            if (inFlight.size() == MAX_REMOVALS_IN_FLIGHT) {
                removed += awaitRemoval(inFlight.removeFirst());
            }
            inFlight.addLast(io.withNamespace(o.namespace())
                    .withLocatorKey(o.locatorKey())
                    .async()
                    .remove(o.name()));
        }
        removed += inFlight.stream().mapToInt(PoolCommands::awaitRemoval).sum();
        return "Removed " + removed + (removed == 1 ? " object" : " objects");
    }

    /** Returns the number of removed objects, which is 0 for a deleted object that is listed for its snapshots. */
    private static int awaitRemoval(CompletableFuture<Void> removal) {
        return RadosCalls.orNull(() -> RadosCalls.await(removal.thenApply(_ -> true))) == null ? 0 : 1;
    }

    static void cppool(RadosInvocation s) {
        IoCtx from = s.rados().ioCtx(s.words(2).get(0));
        IoCtx to = s.rados().ioCtx(s.words().get(1));
        if (to.poolId() == from.poolId()) {
            throw new CommandFailed("cannot copy pool into itself");
        }
        PgPool pool = ClusterAccess.latestOsdMap(s.rados()).pool(from.poolId());
        if (pool != null && pool.isUnmanagedSnapsMode() && !s.arguments().has("--yes-i-really-mean-it")) {
            throw new CommandFailed("pool " + from.poolName() + " has self-managed snapshots, such as those of RBD"
                    + " images, which the copy would lack; pass --yes-i-really-mean-it to copy it without them");
        }
        from.withAllNamespaces().objects().forEach(o -> {
            IoCtx source = from.withNamespace(o.namespace()).withLocatorKey(o.locatorKey());
            IoCtx target = to.withNamespace(o.namespace()).withLocatorKey(o.locatorKey());
            Bytes name = o.name();
            s.out().println(from.poolName() + ":" + name + " => " + to.poolName() + ":" + name);
            // Lists contain deleted objects that have snapshots.
            RadosCalls.ifExists(() -> ObjectDataCommands.copy(source, name, target, name));
        });
    }
}
