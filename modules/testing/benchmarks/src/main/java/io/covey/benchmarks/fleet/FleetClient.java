package io.covey.benchmarks.fleet;

import io.covey.benchmarks.client.ClientBehavior;
import io.covey.benchmarks.client.ClientSpec;
import io.covey.benchmarks.client.Connection;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** A client that gives up an attempt to connect and subscribe after 10 s, and tries the next node after 1 to 3 s. */
abstract class FleetClient implements ClientBehavior {
    private static final long SECOND = TimeUnit.SECONDS.toNanos(1);
    private static final long CONNECT_TIMEOUT_NANOS = 10 * SECOND;
    static final long PING_NANOS = 30 * SECOND;

    final Population population;
    final int index;
    private final ClientSpec spec;
    private int node;
    private @Nullable Connection connection;
    private boolean ready;
    private boolean timedOut;
    private boolean hasSession;

    FleetClient(Population population, int index, ClientSpec spec) {
        this.population = population;
        this.index = index;
        this.spec = spec;
        this.node = index;
    }

    /** Starts the work of a connected and subscribed client. Returns the time of the first {@link #work}. */
    abstract long begin(long nowNanos);

    /** Does the periodic work of a connected client. Returns the time of the next call. */
    abstract long work(long nowNanos);

    final Connection connection() {
        return Objects.requireNonNull(connection);
    }

    final boolean hasConnection() {
        return connection != null;
    }

    final void onTimer(long nowNanos) {
        if (connection == null) {
            timedOut = false;
            population.wakeAt(index, nowNanos + CONNECT_TIMEOUT_NANOS);
            connection = new Connection(population.loop, population.target.node(node++), null, spec, this);
            connection.open();
        } else if (ready) {
            long next = work(nowNanos);
            if (ready) {
                population.wakeAt(index, next);
            }
        } else {
            timedOut = true;
            connection.close("connect timeout");
        }
    }

    @Override
    public final void onReady(Connection opened, boolean sessionPresent, int receiveMaximum) {
        ready = true;
        population.current.lostSessions += hasSession && !sessionPresent ? 1 : 0;
        hasSession = spec.kept();
        population.addConnected(1);
        population.wakeAt(index, begin(System.nanoTime()));
    }

    @Override
    public final void onClosed() {
        if (ready) {
            population.addConnected(-1);
            population.current.closed++;
        } else if (timedOut) {
            population.current.timeouts++;
        } else {
            population.current.refused++;
        }
        ready = false;
        connection = null;
        population.wakeAt(index, System.nanoTime() + population.random.nextLong(SECOND, 3 * SECOND));
    }

    @Override
    public final int keepAliveSeconds() {
        return 60;
    }

    @Override
    public final void onReadEnd() {}

    @Override
    public final void onWritable() {}
}
