package io.covey.it;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;

/**
 * Shares one cluster of three nodes with default settings between test classes. A class may kill one node, which is
 * restarted for the next class. Do not combine it with {@link BesideOthers}: each JVM would start its own cluster.
 */
final class HealthyCluster implements ParameterResolver {
    private static final int NODES = 3;
    private static final int KILLED_STATUS = 128 + 9;

    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
        return parameter.getParameter().getType() == ClusterProcesses.class;
    }

    @Override
    public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
        ClusterProcesses cluster = context.getRoot()
                .getStore(ExtensionContext.Namespace.create(HealthyCluster.class))
                .computeIfAbsent("cluster", key -> started(), ClusterProcesses.class);
        restartKilled(cluster);
        return cluster;
    }

    private static void restartKilled(ClusterProcesses cluster) {
        try {
            for (int i = 0; i < NODES; i++) {
                if (!cluster.node(i).isAlive()) {
                    assertThat(cluster.node(i).awaitEnd())
                            .as("exit status of a shared node")
                            .isEqualTo(KILLED_STATUS);
                    cluster.restart(i);
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static ClusterProcesses started() {
        try {
            return ClusterProcesses.start(NODES);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
