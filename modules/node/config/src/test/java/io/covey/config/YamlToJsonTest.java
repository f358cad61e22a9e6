package io.covey.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@NullMarked
class YamlToJsonTest {
    private static final String YAML = "007: [0123, .5, True, ~, Null, '1', '${A}', \"a\\n\"]\nnull:";

    @Test
    void valuesAreTypedAndKeysKeepTheirSpelling() {
        assertThat(YamlToJson.document(YAML, false).replace('"', '\''))
                .isEqualTo("{'007':[123,0.5,true,null,null,'1','${A}','a\\n'],'null':null}");
    }

    @Test
    void passwordsKeepTheirSpelling() {
        assertThat(YamlToJson.document(YAML, true).replace('"', '\''))
                .isEqualTo("{'007':['0123','.5','True','~','Null','1','${A}','a\\n'],'null':null}");
        assertThat(YamlToJson.document("${PATH}", true)).isEqualTo("\"${PATH}\"");
        assertThat(YamlToJson.document("${PATH}", false)).isEqualTo("\"${PATH}\"");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"a: !hunter2", "a: &x [hunter2, *x]", "[hunter2]: a", "a: !!int hunter2", "{a: hunter2, a: b}"})
    void whatIsNotJsonIsRejectedWithoutQuotingAValue(String yaml) {
        assertThatThrownBy(() -> YamlToJson.document(yaml, true))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageNotContaining("hunter2");
    }
}
