#!/usr/bin/env bash
# OpenJDK 25.0.2: with G1 and -XX:MaxTenuringThreshold=0, collections of the young generation run no Cleaner, even for
# objects that died before their first collection. With a threshold of 1, they run all of them. A storage daemon that
# tenures at once to shorten its pauses gets its forgotten off-heap buffers back only after a marking of the old
# generation, so a pool that relies on a Cleaner stays empty meanwhile.
set -euo pipefail
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"
version=25.0.2
micromamba create -q -y -p "$work/jdk" -c conda-forge openjdk="$version" > /dev/null
cat > Cleaned.java << 'END'
import java.lang.management.ManagementFactory;
import java.lang.ref.Cleaner;
import java.util.concurrent.atomic.AtomicInteger;

public class Cleaned {
    static volatile Object garbage;

    public static void main(String[] arguments) throws InterruptedException {
        var young = ManagementFactory.getGarbageCollectorMXBeans().stream()
                .filter(collector -> collector.getName().equals("G1 Young Generation"))
                .findFirst()
                .orElseThrow();
        Cleaner cleaner = Cleaner.create();
        AtomicInteger cleaned = new AtomicInteger();
        for (int i = 0; i < 100; i++) {
            cleaner.register(new Object(), cleaned::incrementAndGet);
        }
        for (long last = young.getCollectionCount() + 5; young.getCollectionCount() < last; ) {
            garbage = new byte[1000];
        }
        Thread.sleep(1000);
        System.out.println(cleaned);
    }
}
END
jdk/bin/javac Cleaned.java
at_once=$(jdk/bin/java -XX:+UseG1GC -Xmx256m -XX:MaxTenuringThreshold=0 Cleaned)
later=$(jdk/bin/java -XX:+UseG1GC -Xmx256m -XX:MaxTenuringThreshold=1 Cleaned)
echo "OpenJDK $version: of 100 cleaners, five young collections run $at_once with a threshold of 0, and $later with 1"
{ [ "$at_once" = 0 ] && [ "$later" = 100 ]; } || { echo "this has changed" >&2; exit 1; }
