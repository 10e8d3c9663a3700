package io.spirula.rgw.replication.send;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.env.Futures;
import io.spirula.common.s3.S3ClientException;
import io.spirula.common.stream.AsyncLoop;
import io.spirula.rgw.replication.CopyRecord;
import io.spirula.rgw.storage.ObjectVersion;
import io.spirula.rgw.xml.XmlWriter;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Brings the tags and the locks of a copy up to date. */
record VersionEdit(BucketLink link, TargetAbilities abilities, Bytes key, ObjectVersion version, CopyRecord copy) {
    private static final Logger LOG = LoggerFactory.getLogger(VersionEdit.class);

    /** Stands in a record for tags that may differ from any that the version has. */
    static final String UNKNOWN_TAGS = "unknown";

    /** Returns the settings to record during an edit, with which a later attempt sends the changed parts again. */
    static CopyRecord.Settings during(CopyRecord.Settings has, CopyRecord.Settings wanted) {
        boolean mayChange = !has.tags().equals(wanted.tags()) || has.legalHold() != wanted.legalHold();
        return mayChange
                ? new CopyRecord.Settings(
                        UNKNOWN_TAGS, has.mode(), has.retainUntil(), has.legalHold() || wanted.legalHold())
                : has;
    }

    /** Returns the settings to record so that they are sent again. Ceph 16 drops the tags of a multipart upload. */
    static CopyRecord.Settings unconfirmed(CopyRecord.Settings sent) {
        String tags = sent.tags().isEmpty() && !sent.legalHold() ? "" : UNKNOWN_TAGS;
        return new CopyRecord.Settings(tags, "", "", sent.legalHold());
    }

    /** Returns the settings that the copy then has. A retention is never shortened, which would need further rights. */
    CompletableFuture<CopyRecord.Settings> run() {
        CopyRecord.Settings has = copy.settings();
        CopyRecord.Settings wanted = CopyRecord.Settings.of(version);
        if (!wanted.isRetained(link.now()) || !isStronger(wanted, has)) {
            return send(has, wanted, false);
        }
        // The copy may have a longer retention than its record, and the target would refuse to shorten it.
        return link.remote()
                .head(key, copy.id())
                .thenCompose(
                        head -> send(has, wanted, head.isEmpty() || !head.get().hasRetention(wanted)));
    }

    private CompletableFuture<CopyRecord.Settings> send(
            CopyRecord.Settings has, CopyRecord.Settings wanted, boolean withRetention) {
        Map<String, XmlWriter> documents = new LinkedHashMap<>();
        if (!has.tags().equals(wanted.tags())) {
            XmlWriter xml = XmlWriter.s3("Tagging").start("TagSet");
            version.tags()
                    .forEach((name, value) -> xml.start("Tag")
                            .text("Key", name)
                            .text("Value", value)
                            .end("Tag"));
            documents.put("tagging", xml.end("TagSet").end("Tagging"));
        }
        if (withRetention) {
            documents.put(
                    "retention",
                    XmlWriter.s3("Retention")
                            .text("Mode", wanted.mode())
                            .text("RetainUntilDate", Instant.parse(wanted.retainUntil()))
                            .end("Retention"));
        }
        if (has.legalHold() != wanted.legalHold()
                || has.legalHold() && has.tags().equals(UNKNOWN_TAGS)) {
            documents.put("legal-hold", legalHold(wanted.legalHold()));
        }
        return AsyncLoop.each(documents.entrySet(), document -> {
                    String query = link.remote().ofVersion(copy.id(), document.getKey());
                    // Ceph's gateway refuses an empty set of tags.
                    boolean isTagging = document.getKey().equals("tagging");
                    CompletableFuture<Void> sent = CompletableFuture.allOf(
                            isTagging && wanted.tags().isEmpty()
                                    ? link.remote().send("DELETE", key, query, Map.of())
                                    : link.remote().send("PUT", key, query, Map.of(), document.getValue()));
                    return isTagging ? sent.exceptionallyCompose(this::unlessTargetLacksTags) : sent;
                })
                .thenApply(x -> wanted);
    }

    /** A copy without tags is the best that such a target can hold. One without its lock is a failure. */
    private CompletableFuture<Void> unlessTargetLacksTags(Throwable error) {
        if (!(Futures.cause(error) instanceof S3ClientException e) || !e.isUnsupported()) {
            return CompletableFuture.failedFuture(error);
        }
        if (!abilities.isKnownToLackTags) {
            abilities.isKnownToLackTags = true;
            LOG.warn(
                    "the copies of the bucket {} have no tags: {}",
                    link.bucket().name(),
                    e.getMessage());
        }
        return CompletableFuture.allOf();
    }

    static XmlWriter legalHold(boolean isOn) {
        return XmlWriter.s3("LegalHold").text("Status", isOn ? "ON" : "OFF").end("LegalHold");
    }

    private static boolean isStronger(CopyRecord.Settings wanted, CopyRecord.Settings has) {
        if (has.mode().isEmpty() || has.retainUntil().isEmpty()) {
            return true;
        }
        int later = Instant.parse(wanted.retainUntil()).compareTo(Instant.parse(has.retainUntil()));
        return later > 0 || later == 0 && !wanted.mode().equals(has.mode());
    }
}
