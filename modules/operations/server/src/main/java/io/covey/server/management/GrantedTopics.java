package io.covey.server.management;

import io.covey.broker.Node;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Lets persistent subscriptions queue the topics that a change of the ACL has granted, and logs when they do. */
public final class GrantedTopics {
    private static final Logger LOG = LoggerFactory.getLogger("io.covey.server.GrantedTopics");
    private static final long WAIT_MILLIS_MAX = 1_000;

    /** One instance, so that the requests during a long sweep take no memory. */
    private static final LongConsumer LOGGED = sessions -> {
        if (sessions > 0) {
            LOG.info("persistent subscriptions now queue the topics that the ACL has granted; sessions={}", sessions);
        }
    };

    private GrantedTopics() {}

    /** Starts applying the current rules through a node, if there is one. Does not block. */
    public static void apply(@Nullable Node node) {
        if (node != null) {
            node.widenScopes(LOGGED);
        }
    }

    /** Like {@link #apply}, but blocks briefly, so that a publish that follows the change reaches the subscriptions. */
    public static void applyAndWait(@Nullable Node node) {
        if (node != null) {
            CompletableFuture<Long> applied = new CompletableFuture<>();
            node.widenScopes(sessions -> {
                LOGGED.accept(sessions);
                applied.complete(sessions);
            });
            applied.completeOnTimeout(0L, WAIT_MILLIS_MAX, TimeUnit.MILLISECONDS)
                    .join();
        }
    }
}
