package io.spirula.rgw.auth;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.stream.ByteSource;
import io.spirula.rgw.message.Request;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FormUploadTest {
    private static final String FORM = """
            --xY
            Content-Disposition: form-data; name="Key"

            up/${filename}
            --xY
            content-disposition: form-data; name="x-amz-meta-a"; filename="x-amz-meta-a"
            Content-Type: text/plain

            two
            lines
            --xY
            Content-Disposition: form-data; name="empty"


            --xY
            Content-Disposition: form-data; name="file"; filename="C:\\dir\\a \\"ü\\".txt"

            data
            --x
            --xY--
            ignored""".replace("\n", "\r\n");

    private static Request post(String type, ByteSource body) {
        return Requests.of("POST", "/b", body, "content-type: " + type);
    }

    private static FormUpload read(ByteSource body) {
        return Requests.get(FormUpload.read(post("multipart/form-data; charset=utf-8; boundary=\"xY\"", body)));
    }

    @Test
    void aFormMayBreakAtEveryPosition() {
        Bytes form = Bytes.of(FORM);
        for (int first = 0; first < form.size(); first++) {
            for (int second = first; second < Math.min(first + 9, form.size()); second++) {
                FormUpload upload = read(Requests.pieces(form, first, second));
                assertThat(upload.fields().get("key")).isEqualTo("up/a \"ü\".txt");
                assertThat(upload.fields().get("x-amz-meta-a")).isEqualTo("two\r\nlines");
                assertThat(upload.fields().get("empty")).isEmpty();
                assertThat(Requests.readAll(upload.file())).isEqualTo(Bytes.of("data\r\n--x"));
                assertThat(Requests.get(upload.file().next())).isEqualTo(Bytes.EMPTY);
            }
        }
    }

    @Test
    void aFormMayArriveByteByByte() {
        Bytes form = Bytes.of(FORM);
        int[] at = {0};
        FormUpload upload = read(
                () -> CompletableFuture.completedFuture(at[0] < form.size() ? form.slice(at[0]++, 1) : Bytes.EMPTY));
        assertThat(Requests.readAll(upload.file())).isEqualTo(Bytes.of("data\r\n--x"));
    }

    @ParameterizedTest
    @CsvSource({
        "text/plain, PreconditionFailed",
        "'', PreconditionFailed",
        "multipart/form-data, PreconditionFailed",
        "multipart/form-data; boundary=, MalformedPOSTRequest",
        "multipart/form-data; boundary=other, MalformedPOSTRequest",
        "multipart/form-data; boundary=\"xY, null",
    })
    void theContentTypeNamesTheBoundary(String type, String error) {
        assertThat(String.valueOf(Requests.error(
                        () -> Requests.get(FormUpload.read(post(type, ByteSource.of(Bytes.of(FORM))))))))
                .isEqualTo(error);
    }

    @ParameterizedTest
    @CsvSource({
        "name=\"Key\", name=\"k\", UserKeyMustBeSpecified",
        "name=\"Key\", name=\"\", MalformedPOSTRequest",
        "name=\"Key\", x, MalformedPOSTRequest",
        "name=\"file\", name=\"f\", MalformedPOSTRequest",
        "--xY--, --xZ--, IncompleteBody",
    })
    void malformedFormsAreRefused(String part, String changed, String error) {
        ByteSource body = ByteSource.of(Bytes.of(FORM.replace(part, changed)));
        assertThat(Requests.error(() -> Requests.readAll(read(body).file()))).isEqualTo(error);
    }

    @Test
    void fieldsAreBoundedAndTheFileIsNot() {
        AtomicLong taken = new AtomicLong();
        Bytes start = Bytes.of("--xY\r\ncontent-disposition: form-data; name=\"key\"\r\n\r\n");
        ByteSource endless = () ->
                CompletableFuture.completedFuture(taken.getAndAdd(1000) == 0 ? start : Bytes.of("k".repeat(1000)));
        assertThat(Requests.error(() -> read(endless))).isEqualTo("MaxPostPreDataLengthExceededError");
        assertThat(taken.get()).isLessThan(30_000);
        String large = FORM.replace("\r\n\r\ndata", "\r\n\r\n" + "\r\r\n-".repeat(100_000));
        assertThat(Requests.readAll(read(ByteSource.of(Bytes.of(large))).file()).size())
                .isEqualTo(400_005);
    }
}
