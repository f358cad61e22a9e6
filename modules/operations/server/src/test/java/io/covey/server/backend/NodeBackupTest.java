package io.covey.server.backend;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.lang.reflect.Proxy;
import org.junit.jupiter.api.Test;

class NodeBackupTest {
    /** As a backend whose buckets cannot be read. */
    private static Backend broken() {
        return (Backend) Proxy.newProxyInstance(
                Backend.class.getClassLoader(), new Class<?>[] {Backend.class}, (proxy, method, arguments) -> {
                    throw new IllegalStateException("not active");
                });
    }

    @Test
    void aNodeThatStopsHasNoBucketsAndNoDefect() throws Exception {
        RunningNode running = new RunningNode(1, watch -> {}, () -> 0);
        NodeBackup backup = new NodeBackup(1, broken(), running);
        assertThatThrownBy(backup::open).hasMessage("not active");

        running.markStopping();

        assertThatThrownBy(backup::open).isInstanceOf(IOException.class).hasMessageContaining("stopping");
    }
}
