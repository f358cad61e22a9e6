package io.covey.server;

import io.covey.auth.VerifiedPasswordCache;
import io.covey.cluster.ClusterSettings;
import io.covey.grid.ClusterSecret;
import io.covey.rpc.ClusterRpc;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Tells the other nodes which passwords this one has compared, and a node that comes all that this one remembers. So devices whose node has ended get in at another one without
 * a comparison. News may get lost; then a password is compared again. Owned by the event loop of the management port.
 */
final class AuthCacheSync {
    private static final int INTERVAL_MILLIS = 1_000;
    private static final String KIND = "passwords";
    private static final String MACS = "macs";

    /** Sets the key apart from the MACs by which nodes prove the secret. */
    private static final byte PURPOSE = 4;

    private final VerifiedPasswordCache passwords;
    private final ClusterRpc questions;
    private final Supplier<List<Long>> nodes;
    private final Set<Long> met = new HashSet<>();

    /** @param nodes tells the incarnations of the cluster's nodes; none while this node does not serve */
    AuthCacheSync(VerifiedPasswordCache passwords, ClusterRpc questions, Supplier<List<Long>> nodes) {
        this.passwords = passwords;
        this.questions = questions;
        this.nodes = nodes;
    }

    /** What the log-in of a node remembers. Nodes share it by keys that only those with {@code cluster.secret} can make. */
    static VerifiedPasswordCache passwords(@Nullable ClusterSettings cluster) {
        List<byte[]> keys = new ArrayList<>();
        if (cluster != null && cluster.secret() != null) {
            keys.add(key(cluster.secret().text(), cluster.clusterName()));
            String former = cluster.secret().former();
            if (former != null) {
                keys.add(key(former, cluster.clusterName()));
            }
        }
        return VerifiedPasswordCache.of(keys);
    }

    private static byte[] key(String secret, String clusterName) {
        return ClusterSecret.of(secret, clusterName, true).mac(PURPOSE);
    }

    void begin(Vertx vertx) {
        questions.on(KIND, (told, answer) -> {
            passwords.learn(told.getBinary(MACS, new byte[0]));
            answer.accept(new JsonObject());
        });
        vertx.setPeriodic(INTERVAL_MILLIS, timer -> tell());
    }

    private void tell() {
        List<Long> present = nodes.get();
        if (present.isEmpty()) {
            return;
        }
        byte[] news = passwords.takeNews();
        if (news.length > 0) {
            questions.ask(null, KIND, message(news), readinessProbe -> {});
        }
        met.retainAll(present);
        for (long node : present) {
            if (questions.hasAnswered(node) && met.add(node)) { // one that has not answered yet would miss it
                tell(node, passwords.all().iterator());
            }
        }
    }

    /** Tells a node one part after the other, as long as it answers. */
    private void tell(long node, Iterator<byte[]> parts) {
        if (parts.hasNext()) {
            questions.ask(node, KIND, message(parts.next()), readinessProbe -> {
                if (!readinessProbe.all().isEmpty()) {
                    tell(node, parts);
                }
            });
        }
    }

    private static JsonObject message(byte[] macs) {
        return new JsonObject().put(MACS, macs);
    }
}
