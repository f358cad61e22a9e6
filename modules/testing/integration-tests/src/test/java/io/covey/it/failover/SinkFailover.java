package io.covey.it.failover;

import io.covey.testkit.TimeBounds;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** Other nodes take over the queues of an SQL and an HTTP sink, and the killed node rejoins under load. */
@NullMarked
final class SinkFailover implements FailoverCheck {
    private static final long FAILOVER_MILLIS_MAX = 5_000;

    private final FailoverSite site;
    private final SqlAndHttpSinks sinks;

    SinkFailover(FailoverSite site, Path directory) throws Exception {
        this.site = site;
        sinks = new SqlAndHttpSinks(site, "failover", directory);
    }

    @Override
    public void prepare() throws Exception {
        sinks.start();
        sinks.awaitInserted(sinks.load.nextPayloads());
    }

    int runner() {
        return site.busiestNode(sinks.sqlSink, sinks.httpSink);
    }

    @Override
    public void afterKill(int victim) throws Exception {
        List<String> unsent = sinks.load.nextPayloads();
        sinks.awaitPosted(unsent);
        TimeBounds.check("failover of the HTTP sink", site.millisSinceKill(), FAILOVER_MILLIS_MAX);
        sinks.awaitInserted(unsent);
        TimeBounds.check("failover of the SQL sink", site.millisSinceKill(), FAILOVER_MILLIS_MAX);
    }

    @Override
    public void verify(int victim) throws Exception {
        site.cluster.restart(victim);
        sinks.load.traffic.awaitProgress(200);
        sinks.load.traffic.finishAndVerify(500);
        sinks.verify();
    }
}
