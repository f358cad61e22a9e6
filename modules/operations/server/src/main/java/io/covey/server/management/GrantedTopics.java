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
    /** Shorter than the timeout of the node that has requested the change. */
    private static final long REQUEST_WAIT_MILLIS = 1_000;

    private static final long FILE_WAIT_MILLIS = 5_000;

    /** One instance, so that the requests during a long sweep take no memory. */
    private static final LongConsumer LOGGED = GrantedTopics::log;

    private GrantedTopics() {}

    /** Starts applying the current rules through a node, if there is one. Does not block. */
    public static void apply(@Nullable Node node) {
        if (node != null) {
            node.widenScopes(LOGGED);
        }
    }

    /** Like {@link #apply}, but blocks briefly, so that a publish that follows the change reaches the subscriptions. */
    public static void applyAndWait(@Nullable Node node) {
        applyAndWait(node, REQUEST_WAIT_MILLIS);
    }

    /** Like {@link #applyAndWait}, for a changed ACL file, whose reload no request waits for. */
    public static void applyBeforeLogging(@Nullable Node node) {
        applyAndWait(node, FILE_WAIT_MILLIS);
    }

    private static void applyAndWait(@Nullable Node node, long millisMax) {
        if (node != null) {
            CompletableFuture<Long> applied = new CompletableFuture<>();
            node.widenScopes(sessions -> {
                log(sessions);
                applied.complete(sessions);
            });
            applied.completeOnTimeout(0L, millisMax, TimeUnit.MILLISECONDS).join();
        }
    }

    private static void log(long sessions) {
        if (sessions > 0) {
            LOG.info("persistent subscriptions now queue the topics that the ACL has granted; sessions={}", sessions);
        }
    }
}
