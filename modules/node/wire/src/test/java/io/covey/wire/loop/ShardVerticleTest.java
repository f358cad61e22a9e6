package io.covey.wire.loop;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.broker.spi.ShardHost;
import io.covey.broker.spi.ShardLifecycle;
import io.covey.wire.WireFixture;
import io.vertx.core.Vertx;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ShardVerticleTest {
    private final Vertx vertx = Vertx.vertx();
    private final List<String> calls = new CopyOnWriteArrayList<>();
    private VertxEventLoops loops;
    private ShardHost host;

    private final class RecordingShard implements ShardLifecycle {
        private final String name;

        RecordingShard(String name) {
            this.name = name;
        }

        @Override
        public void start() {
            add("start");
        }

        @Override
        public void stop(Runnable done) {
            add("stop");
            done.run();
        }

        @Override
        public void abandon() {
            add("abandon");
        }

        private void add(String call) {
            calls.add(loops.eventLoops().get(0).eventLoop().inEventLoop() ? call + " " + name : "wrong thread");
        }
    }

    @BeforeEach
    void deploy() throws Exception {
        loops = WireFixture.await(VertxEventLoops.deploy(vertx, 1, 0, System::currentTimeMillis));
        host = loops.hosts().get(0);
    }

    @Test
    void startsAndStopsItsShardOnItsEventLoop() throws Exception {
        RecordingShard shard = new RecordingShard("a");
        host.startShard(shard);
        host.stopShard(shard, () -> calls.add("done"));
        WireFixture.await(vertx.close());

        assertThat(calls).containsExactly("start a", "stop a", "done");
    }

    @Test
    void abandonsAShardThatIsReplacedOrUndeployed() throws Exception {
        host.startShard(new RecordingShard("a"));
        host.startShard(new RecordingShard("b"));
        WireFixture.await(vertx.close());

        assertThat(calls).containsExactly("start a", "abandon a", "start b", "abandon b");
    }
}
