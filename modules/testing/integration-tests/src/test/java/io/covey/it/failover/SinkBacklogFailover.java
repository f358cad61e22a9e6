package io.covey.it.failover;

import java.nio.file.Path;
import org.jspecify.annotations.NullMarked;

/** The rows that an SQL and an HTTP sink have queued while their targets are down survive a kill. */
@NullMarked
final class SinkBacklogFailover implements FailoverCheck {
    private final SqlAndHttpSinks sinks;

    SinkBacklogFailover(FailoverSite site, Path directory) throws Exception {
        sinks = new SqlAndHttpSinks(site, "backlog", directory);
    }

    @Override
    public void prepare() throws Exception {
        sinks.start();
        sinks.stopTargets();
        sinks.load.traffic.awaitProgress(200);
    }

    @Override
    public void afterKill(int victim) throws Exception {
        sinks.load.traffic.awaitProgress(200);
        sinks.startTargets();
        sinks.load.traffic.finishAndVerify(500);
    }

    @Override
    public void verify(int victim) throws Exception {
        sinks.verify();
    }
}
