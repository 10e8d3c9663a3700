package io.spirula.rgw.imports.bucket;

import io.spirula.common.http.message.Headers;
import io.spirula.common.s3.S3ClientException;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Reads the data of a version in consecutive ranges with one GET. After a failure, a new GET begins at that range. */
final class SourceStream implements AutoCloseable {
    private final SourceServer source;
    private final String bucket;
    private final SourceVersion version;
    private final Headers headers;
    private SourceServer.@Nullable Answer open;

    /** Sends the GET, with these headers. */
    SourceStream(SourceServer source, String bucket, SourceVersion version, Map<String, String> request) {
        this.source = source;
        this.bucket = bucket;
        this.version = version;
        SourceServer.Answer answer = source.retry(() -> source.get(bucket, version, request));
        headers = answer.headers();
        open = answer;
    }

    /** Returns the headers of the whole object. */
    Headers headers() {
        return headers;
    }

    /** Passes the range at a byte offset to a reader, with retries. The offset is the end of the previous range. */
    <T> T read(long offset, Function<SourceServer.Answer, T> reader) {
        return source.retry(() -> {
            SourceServer.Answer answer = open == null ? resume(offset) : open;
            open = answer;
            try {
                return reader.apply(answer);
            } catch (S3ClientException e) {
                close();
                throw e;
            }
        });
    }

    private SourceServer.Answer resume(long offset) {
        Map<String, String> request = new TreeMap<>(version.conditions());
        request.put("range", "bytes=" + offset + "-" + (version.size() - 1));
        SourceServer.Answer answer = source.get(bucket, version, request);
        String range = "bytes " + offset + "-" + (version.size() - 1) + "/" + version.size();
        if (answer.number("content-length") != version.size() - offset
                || !answer.headers().get("content-range", range).equals(range)) {
            answer.close();
            throw new S3ClientException("the source returns another range than it was asked for");
        }
        return answer;
    }

    @Override
    public void close() {
        SourceServer.Answer answer = open;
        open = null;
        if (answer != null) {
            answer.close();
        }
    }
}
