package io.spirula.mon;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.command.CommandInvocation;
import io.spirula.common.encoding.Bytes;
import io.spirula.mon.session.RedactedCommandText;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CommandTextTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            {"prefix":"osd pool set","val":"3"}                | {"prefix":"osd pool set","val":"3"}
            {"prefix":"osd pool set","val":"3","token":"a"}    | {prefix=osd pool set, val=3}
            {"prefix":"a","interval":1,"force_password":true}  | {"prefix":"a","interval":1,"force_password":true}
            {"prefix":"a","key":"b","value" : "c"}             | {prefix=a, key=b}
            {"prefix":"a","api_user":"b","api_password":"c"}   | {prefix=a, api_user=b}
            {"prefix":"config-key set a b","other":"c"}        | {prefix=config-key set}
            """)
    void secretArgumentsAreOmittedAndHideNoOthers(String json, String shown) {
        assertThat(RedactedCommandText.of(
                        CommandInvocation.parse(List.of(json), Bytes.EMPTY, CommandInvocation.Caller.NOBODY)))
                .isEqualTo(shown);
    }
}
