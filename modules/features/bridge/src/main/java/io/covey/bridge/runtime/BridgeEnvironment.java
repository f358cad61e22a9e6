package io.covey.bridge.runtime;

import io.covey.bridge.settings.ConnectVariant;
import io.covey.broker.retained.RetainedMessages;
import io.covey.broker.spi.ClientConnection;
import io.covey.broker.spi.ClientInput;
import io.covey.bucket.command.Command;
import io.covey.bucket.command.Result;
import io.covey.control.EventLoop;
import io.covey.wire.remote.RemoteAddress;
import io.covey.wire.remote.RemoteInput;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The node services that a bridge depends on.
 *
 * @param cluster connects an in-process client to this cluster
 * @param network opens connections to remote brokers
 * @param retained this cluster's retained messages
 * @param packetBytesMax the maximum packet size of this cluster
 * @param deadLetters decides when the dead-letter queue takes no more messages
 */
public record BridgeEnvironment(
        EventLoop loop,
        Function<ClientConnection, ClientInput> cluster,
        Network network,
        RetainedMessages retained,
        BucketCommands buckets,
        int packetBytesMax,
        LoopDetector loopDetector,
        BridgeEvents events,
        DeadLetterBudget deadLetters) {
    /** Like {@link BucketCommands#command}, but responds on the bridge's loop. */
    public void command(String clientId, Command command, Consumer<@Nullable Result> response) {
        buckets.command(clientId, command, result -> loop.submit(() -> response.accept(result)));
    }

    /** The node's budget for dead letters. */
    public interface DeadLetterBudget {
        /** Records the size of a bridge's dead letters, and returns whether they are at their limit. */
        boolean measure(String bridge, long bytes);
    }

    /** Opens connections to remote brokers. */
    public interface Network {
        void connect(RemoteAddress address, ConnectVariant variant, RemoteInput input);
    }

    /** Sends commands to the bucket of a client id. */
    public interface BucketCommands {
        /** @param response runs on any thread; gets null if the bucket is unavailable */
        void command(String clientId, Command command, Consumer<@Nullable Result> response);
    }
}
