package io.spirula.rgw.auth;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.http.message.Headers;
import io.spirula.common.stream.AbstractByteSource;
import io.spirula.common.stream.AsyncLoop;
import io.spirula.common.stream.ByteSource;
import io.spirula.common.stream.LoopStep;
import io.spirula.rgw.message.Request;
import io.spirula.rgw.message.RequestText;
import io.spirula.rgw.message.S3Error;
import io.spirula.rgw.message.S3Exception;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * An object that a browser sends with a form, in the encoding multipart/form-data.
 *
 * @param fields the fields before the file. Their names have no case; {@code ${filename}} is replaced in their values.
 * @param file the content of the field {@code file}. Later fields are ignored.
 */
public record FormUpload(Headers fields, ByteSource file) {
    /** The largest size of the fields before the file, with their headers, as on S3. */
    private static final int FIELDS_MAX = 20 * 1024;

    private static final int BOUNDARY_MAX = 200;
    private static final Pattern FILE_NAME = Pattern.compile("${filename}", Pattern.LITERAL);

    /**
     * Reads a form up to its file. Fails with an {@link S3Exception} if it is malformed, too large, or has no field
     * {@code key}.
     */
    public static CompletableFuture<FormUpload> read(Request request) {
        String type = request.headers().get("content-type", "");
        String boundary = parameter(type, "boundary");
        if (!type.toLowerCase(Locale.ROOT).startsWith("multipart/form-data") || boundary == null) {
            return CompletableFuture.failedFuture(S3Error.PRECONDITION_FAILED.exception(
                    "Bucket POST must be of the enclosure-type multipart/form-data"));
        }
        if (boundary.isEmpty() || boundary.length() > BOUNDARY_MAX) {
            return CompletableFuture.failedFuture(S3Error.MALFORMED_POST_REQUEST.exception());
        }
        MultipartFormParser parser = new MultipartFormParser(new RequestBodyLineReader(request.body()), boundary);
        return AsyncLoop.whileTrue(parser::part).thenApply(done -> parser.upload());
    }

    /** Returns a parameter of a header's value, such as {@code boundary}, or null if it is missing. */
    private static @Nullable String parameter(String header, String name) {
        int at = header.indexOf(';');
        while (at >= 0 && at < header.length()) {
            int equals = header.indexOf('=', at);
            if (equals < 0) {
                return null;
            }
            String found = header.substring(at + 1, equals).strip();
            StringBuilder value = new StringBuilder();
            boolean quoted = equals + 1 < header.length() && header.charAt(equals + 1) == '"';
            at = quoted ? equals + 2 : equals + 1;
            while (at < header.length() && header.charAt(at) != (quoted ? '"' : ';')) {
                if (quoted && header.startsWith("\\\"", at)) {
                    at++;
                }
                value.append(header.charAt(at++));
            }
            if (found.equalsIgnoreCase(name)) {
                return quoted ? value.toString() : value.toString().strip();
            }
            at = header.indexOf(';', at);
        }
        return null;
    }

    /** Reads the parts of a form one after the other. */
    private static final class MultipartFormParser {
        private final RequestBodyLineReader in;
        private final Bytes delimiter;
        private final Headers fields = new Headers();
        private String fileName = "";
        private boolean begun;
        private int size;

        MultipartFormParser(RequestBodyLineReader in, String boundary) {
            this.in = in;
            this.delimiter = Bytes.wrap(("\r\n--" + boundary).getBytes(StandardCharsets.ISO_8859_1));
        }

        /** Reads the next part, or only its headers if it is the file. Returns whether another one has to be read. */
        CompletableFuture<Boolean> part() {
            return line().thenCompose(end -> {
                        // The first boundary has no line end before it, the others were skipped with the data.
                        String expected = begun ? "" : delimiter.utf8().substring(2);
                        begun = true;
                        S3Error.MALFORMED_POST_REQUEST.throwUnless(end.strip().equals(expected));
                        return disposition();
                    })
                    .thenCompose(disposition -> {
                        String name = parameter(disposition, "name");
                        if (name == null || name.isEmpty()) {
                            throw S3Error.MALFORMED_POST_REQUEST.exception();
                        }
                        if (name.equalsIgnoreCase("file")) {
                            String path = parameter(disposition, "filename");
                            fileName = path == null ? "" : path.substring(lastSeparator(path) + 1);
                            return CompletableFuture.completedFuture(false);
                        }
                        return value().thenApply(value -> {
                            fields.add(name, value);
                            return true;
                        });
                    });
        }

        private static int lastSeparator(String path) {
            return Math.max(path.lastIndexOf('/'), path.lastIndexOf('\\'));
        }

        private CompletableFuture<String> line() {
            return in.line(FIELDS_MAX - size, S3Error.MAX_POST_PRE_DATA_LENGTH_EXCEEDED)
                    .thenApply(S3Error.MALFORMED_POST_REQUEST::throwIfNull)
                    .thenApply(line -> {
                        count(line.length() + 2);
                        return utf8(line.getBytes(StandardCharsets.ISO_8859_1));
                    });
        }

        private void count(int bytes) {
            size += bytes;
            S3Error.MAX_POST_PRE_DATA_LENGTH_EXCEEDED.throwIf(size > FIELDS_MAX);
        }

        /** Reads the headers of a part, and returns Content-Disposition. */
        private CompletableFuture<String> disposition() {
            return AsyncLoop.iterate(
                    "",
                    found -> line().thenApply(line -> {
                        boolean isDisposition = line.toLowerCase(Locale.ROOT).startsWith("content-disposition:");
                        return line.isEmpty() ? LoopStep.last(found) : LoopStep.next(isDisposition ? line : found);
                    }));
        }

        private CompletableFuture<String> value() {
            ByteArrayOutputStream value = new ByteArrayOutputStream(64);
            return AsyncLoop.whileTrue(() -> in.readUntil(delimiter, S3Error.MALFORMED_POST_REQUEST)
                            .thenApply(data -> {
                                count(data.size());
                                value.writeBytes(data.toReadOnlyArray());
                                return !data.isEmpty();
                            }))
                    .thenApply(done -> utf8(value.toByteArray()));
        }

        FormUpload upload() {
            Headers complete = new Headers();
            fields.forEach((name, value) -> {
                String[] parts = FILE_NAME.split(value, -1);
                count((parts.length - 1) * fileName.length());
                complete.add(name, String.join(fileName, parts));
            });
            S3Error.USER_KEY_MUST_BE_SPECIFIED.throwIf(complete.get("key", "").isEmpty());
            return new FormUpload(complete, new FileContent(in, delimiter));
        }

        private static String utf8(byte[] bytes) {
            return RequestText.utf8(bytes, () -> S3Error.MALFORMED_POST_REQUEST.exception("A form must be in UTF-8."));
        }
    }

    /** The file in a form. It ends when the whole form has been read. */
    private static final class FileContent extends AbstractByteSource {
        private final RequestBodyLineReader in;
        private final Bytes delimiter;

        FileContent(RequestBodyLineReader in, Bytes delimiter) {
            this.in = in;
            this.delimiter = delimiter;
        }

        @Override
        protected CompletableFuture<Bytes> read() {
            return in.readUntil(delimiter, S3Error.INCOMPLETE_BODY)
                    .thenCompose(data -> data.isEmpty() ? rest() : CompletableFuture.completedFuture(data));
        }

        private CompletableFuture<Bytes> rest() {
            return AsyncLoop.whileTrue(() -> in.read(Integer.MAX_VALUE).thenApply(data -> !data.isEmpty()))
                    .thenApply(done -> Bytes.EMPTY);
        }

        @Override
        public void close() {
            in.close();
        }
    }
}
