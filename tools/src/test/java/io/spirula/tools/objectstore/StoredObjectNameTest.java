package io.spirula.tools.objectstore;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class StoredObjectNameTest {
    private static final String FIELDS = """
        "oid":"a\\"b","key":"","snapid":-2,"hash":4294967295,"max":0,"pool":1,"namespace":"n",""";

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{" + FIELDS + "\"max\":0}",
                "[\"meta\",{" + FIELDS + "\"max\":0}]",
                "[\"1.0s2\",{" + FIELDS + "\"shard_id\":2,\"max\":0}]"
            })
    void aNameIsPrintedAsItWasParsed(String name) {
        assertThat(StoredObjectName.parse(name)).hasToString(name);
    }
}
