package io.covey.grid;

import static org.assertj.core.api.Assertions.assertThat;

import com.hazelcast.logging.ILogger;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class JoinRefusalLogTest {
    @Test
    void recommendsASecretOnlyToANodeWithoutOne() {
        List<String> lines = new ArrayList<>();
        ILogger logger = (ILogger) Proxy.newProxyInstance(
                ILogger.class.getClassLoader(),
                new Class<?>[] {ILogger.class},
                (proxy, method, arguments) -> lines.add((String) arguments[0]));
        JoinRefusalLog log = new JoinRefusalLog(logger, new RefusedMembers());

        log.forbiddenClass("a.B", /* hasSecret= */ false);
        log.forbiddenClass("a.B", /* hasSecret= */ true);

        assertThat(lines.get(0)).endsWith("and set cluster.secret");
        assertThat(lines.get(1)).endsWith("who can reach cluster.port");
    }
}
