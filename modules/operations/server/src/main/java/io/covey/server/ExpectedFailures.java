package io.covey.server;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.turbo.TurboFilter;
import ch.qos.logback.core.spi.FilterReply;
import java.io.IOException;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Marker;

/**
 * A Logback filter, registered in logback.xml. When members join or leave, libraries log some normal events as errors
 * with a stack trace. This filter lowers those to DEBUG. It identifies each by its logger, its exception and, where
 * needed, the class that threw it.
 */
public final class ExpectedFailures extends TurboFilter {
    /** The number of stack frames searched for the class that threw the exception. */
    private static final int FRAMES_MAX = 12;

    private static final List<KnownFailure> EXPECTED = List.of(
            // After a network partition heals, both sides respond to an earlier operation, and the second response is
            // rejected. Each operation has its own logger.
            new KnownFailure(
                    "com.hazelcast.",
                    failure -> failure.getClass()
                            .getName()
                            .equals("com.hazelcast.spi.exception.ResponseAlreadySentException")),
            // A partition migrates to a member that is not ready yet. The migration is retried.
            new KnownFailure(
                    "com.hazelcast.internal.partition.operation.",
                    failure -> failure instanceof IllegalStateException
                            && String.valueOf(failure.getMessage())
                                    .startsWith("Migration operation is received before startup is completed")),
            // After a network partition, an expelled member claims to be the master. It then rejoins.
            new KnownFailure(
                    "com.hazelcast.internal.cluster.impl.operations.FetchMembersViewOp",
                    failure -> failure instanceof IllegalArgumentException
                            && String.valueOf(failure.getMessage())
                                    .endsWith(" claims mastership but it is not a member!")),
            // SIGTERM arrives during discovery, or the other members refuse this one. Covey logs its own error.
            new KnownFailure(
                    "com.hazelcast.internal.cluster.impl.DiscoveryJoiner",
                    failure -> failure instanceof InterruptedException
                            || failure.getClass()
                                    .getName()
                                    .equals("com.hazelcast.core.HazelcastInstanceNotActiveException")),
            // This node's shutdown cancels a request, whose retry then fails it a second time.
            new KnownFailure(
                    "com.hazelcast.spi.impl.operationservice.impl.Invocation",
                    failure -> String.valueOf(failure.getMessage())
                            .matches("(?s)Future.complete.*HazelcastInstanceNotActiveException.*")),
            // The configured address does not belong to this machine. Covey logs its own error.
            new KnownFailure(
                    "com.hazelcast.instance.AddressPicker", failure -> failure.getClass() == RuntimeException.class),
            // A client connects while a listener is closing.
            new KnownFailure(
                    "io.netty.bootstrap.ServerBootstrap",
                    failure -> failure instanceof IllegalStateException
                            && isThrownIn(failure, "io.vertx.core.net.impl.VertxEventLoopGroup")),
            // A connection cannot be accepted because file descriptors ran out. FileDescriptors logs that.
            new KnownFailure(
                    "io.netty.channel.DefaultChannelPipeline",
                    failure -> failure instanceof IOException
                            && String.valueOf(failure.getMessage()).startsWith("Too many open files")),
            // Sending to a member that has just left fails, and fails a second time when the connection closes.
            new KnownFailure(
                    "io.vertx.core.impl.ContextImpl",
                    failure -> failure instanceof IllegalStateException
                            && isThrownIn(failure, "io.vertx.core.eventbus.impl.clustered.OutboundConnection")));

    /**
     * Hazelcast calls a partition lost when no running member has it, as when all nodes stop together. Its data is
     * still on disk, and LostPartitionRecovery reports a partition that is really unavailable.
     */
    private static final Pattern PARTITION_LOST =
            Pattern.compile("partitionId=\\d+ is completely lost!|Assigning new owners for \\d+ LOST partitions!");

    /**
     * Hazelcast's warnings about the steps of a graceful stop, which Covey logs as a departure. A leaving node is a lite
     * member. The warning about a member with data remains, because that one has failed.
     */
    private static final Pattern DEPARTURE = Pattern.compile(" lite is suspected to be dead for reason: No connection$"
            + "|Mastership of \\S+ is accepted\\."
            + "| requested our partition table but it's not the master known by migration system\\."
            + "|Following unknown addresses are found in partition table ");

    private record KnownFailure(String logger, Predicate<Throwable> failure) {}

    private static boolean isThrownIn(Throwable failure, String className) {
        StackTraceElement[] frames = failure.getStackTrace();
        for (int i = 0; i < Math.min(frames.length, FRAMES_MAX); i++) {
            if (frames[i].getClassName().equals(className)) {
                return true;
            }
        }
        return false;
    }

    @Override
    public FilterReply decide(
            @Nullable Marker marker,
            Logger logger,
            Level level,
            @Nullable String format,
            Object @Nullable [] parameters,
            @Nullable Throwable failure) {
        if (!level.isGreaterOrEqual(Level.WARN)
                || !(failure == null
                        ? isPartitionLost(logger.getName(), format)
                                || isRetry(logger.getName(), format)
                                || isDeparture(logger.getName(), format)
                        : isExpected(logger.getName(), failure))) {
            return FilterReply.NEUTRAL;
        }
        logger.debug(format, failure);
        return FilterReply.DENY;
    }

    /** Hazelcast logs each retry, twice a second, while a partition has no owner. The health verdict names the cause. */
    private static boolean isRetry(String logger, @Nullable String message) {
        return message != null && logger.startsWith("com.hazelcast.") && message.startsWith("Retrying invocation");
    }

    private static boolean isDeparture(String logger, @Nullable String message) {
        return message != null
                && logger.startsWith("com.hazelcast.internal.")
                && DEPARTURE.matcher(message).find();
    }

    private static boolean isPartitionLost(String logger, @Nullable String message) {
        return message != null
                && logger.startsWith("com.hazelcast.internal.partition.")
                && PARTITION_LOST.matcher(message).find();
    }

    private static boolean isExpected(String logger, Throwable failure) {
        for (KnownFailure each : EXPECTED) {
            if (logger.startsWith(each.logger) && each.failure.test(failure)) {
                return true;
            }
        }
        return false;
    }
}
