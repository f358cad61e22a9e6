package io.covey.it;

import io.covey.testkit.LoopbackPorts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;

/** Shares one standalone node with default settings between test classes. Each uses its own client ids and topics. */
public final class SharedNode implements ParameterResolver {
    /** JUnit closes this after the last test of the JVM. */
    private record Running(NodeProcess node) implements AutoCloseable {
        @Override
        public void close() {
            node.signalKill();
        }
    }

    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
        return parameter.getParameter().getType() == NodeProcess.class;
    }

    @Override
    public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
        NodeProcess node = context.getRoot()
                .getStore(ExtensionContext.Namespace.create(SharedNode.class))
                .computeIfAbsent("node", key -> start(), Running.class)
                .node();
        Waiting.atMost(Duration.ofSeconds(Waiting.PATIENCE_SECONDS))
                .alias("the shared node is ready")
                .until(node::isReady);
        return node;
    }

    private static Running start() {
        try {
            int[] ports = LoopbackPorts.free(2);
            return new Running(NodeProcess.start("shared", ports[0], ports[1], List.of()));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
