#!/usr/bin/env bash
# RocksJava 11.8.1: EventListener.onBackgroundError is not called when a flush cannot write its table file. A program
# that relies on the listener to notice a full or failing disk learns of it only from the error of a later write.
#
# RocksDB reports such a flush with reason 5, kFlushNoWAL, whether the write-ahead log is used or not. The Java enum
# BackgroundErrorReason lacks this value, so the binding throws IllegalArgumentException on RocksDB's thread before it
# reaches the listener.
#
# Seen:
#   log on: flush failed, listener got []
#   log off: flush failed, listener got []
#   on standard error: Illegal value provided for BackgroundErrorReason: 5
#
# Needs Maven and a JDK 17 or newer.
set -euo pipefail
version=11.8.1
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"
mvn -q -B dependency:copy -Dartifact=org.rocksdb:rocksdbjni:$version -DoutputDirectory=. > maven.log ||
  { cat maven.log >&2; exit 1; }

cat > FailedFlush.java <<'JAVA'
import java.nio.file.*;
import java.util.*;
import org.rocksdb.*;

public class FailedFlush {
    public static void main(String[] args) throws Exception {
        RocksDB.loadLibrary();
        for (String log : List.of("on", "off")) {
            List<BackgroundErrorReason> reasons = Collections.synchronizedList(new ArrayList<>());
            AbstractEventListener listener = new AbstractEventListener() {
                @Override
                public void onBackgroundError(BackgroundErrorReason reason, Status status) {
                    reasons.add(reason);
                }
            };
            Options options = new Options().setCreateIfMissing(true).setWalDir("log-" + log);
            String result = "succeeded";
            try (RocksDB db = RocksDB.open(options.setListeners(List.of(listener)), log)) {
                db.put(new WriteOptions().setDisableWAL(log.equals("off")), new byte[] {1}, new byte[] {2});
                Files.move(Path.of(log), Path.of(log + "-gone")); // like a disk that is no longer mounted
                db.flush(new FlushOptions().setWaitForFlush(true));
            } catch (RocksDBException e) {
                result = "failed";
            }
            System.out.println("log " + log + ": flush " + result + ", listener got " + new TreeSet<>(reasons));
        }
    }
}
JAVA
java -cp rocksdbjni-$version.jar FailedFlush.java > seen 2> errors || { cat errors >&2; exit 1; }
echo "on standard error: $(grep -om1 'Illegal value.*' errors)" >> seen
echo "rocksdbjni $version"
cat seen
diff - seen <<'EXPECTED'
log on: flush failed, listener got []
log off: flush failed, listener got []
on standard error: Illegal value provided for BackgroundErrorReason: 5
EXPECTED
