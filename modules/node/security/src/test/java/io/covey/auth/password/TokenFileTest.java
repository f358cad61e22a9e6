package io.covey.auth.password;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.covey.auth.grant.Grant;
import io.covey.auth.grant.ManagementRole;
import io.covey.config.UnusableFileException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TokenFileTest {
    private static final String TOKEN = "0123456789abcdefghij";

    @TempDir
    private Path directory;

    private Path file(String content) throws Exception {
        return Files.writeString(directory.resolve("tokens"), content);
    }

    private static Grant right(ApiTokenFile tokens, String token) {
        return tokens.grantOf(token.getBytes(StandardCharsets.UTF_8));
    }

    @Test
    void tokensAndTheirHashesHaveARight() throws Exception {
        ApiTokenFile tokens = ApiTokenFile.read(file("# dashboards\r\nread " + TOKEN + "\r\n\r\n"
                // printf the-hook-of-the-cluster | sha256sum
                + "Operate\tsha256:379ed9e93d15339e176334c2941321428513a1646d19705da0732955e5221ac2\r\n"));

        assertThat(tokens).hasToString("tokens=2");
        assertThat(right(tokens, TOKEN)).isEqualTo(Grant.of(ManagementRole.READ));
        assertThat(right(tokens, "the-hook-of-the-cluster")).isEqualTo(Grant.of(ManagementRole.OPERATE));
        assertThat(right(tokens, TOKEN + "x")).isNull();
        assertThat(right(tokens, "")).isNull();
    }

    @Test
    void aMistakeIsToldWithItsLineAndWithoutTheToken() {
        for (String line : new String[] {
            TOKEN, "write " + TOKEN, "read " + TOKEN + " x", "read short-secret", "read sha256:" + TOKEN
        }) {
            assertThatThrownBy(() -> ApiTokenFile.read(file("\n" + line)))
                    .as(line)
                    .isInstanceOf(UnusableFileException.class)
                    .hasMessageContaining("tokens line 2: ")
                    .hasMessageNotContainingAny(TOKEN, "short-secret");
        }
    }
}
