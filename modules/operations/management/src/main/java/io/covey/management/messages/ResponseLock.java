package io.covey.management.messages;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.covey.broker.Node;
import io.covey.bucket.command.Command;
import io.covey.bucket.command.EventCommand;
import io.covey.bucket.command.EventCommand.LockResponses.Action;
import io.covey.bucket.command.Result;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.List;
import java.util.UUID;
import java.util.function.BooleanSupplier;

/**
 * The cluster-wide lock on what some clients publish to a response topic. MQTT 3 has no Correlation Data, so only one
 * request at a time may wait for that. Confined to the management event loop.
 */
final class ResponseLock {
    private static final int RETRY_MILLIS = 200;

    private final Node node;
    private final Context own;
    private final List<UUID> keys;
    private final long holder;

    /**
     * Creates a lock that is not held yet.
     *
     * @param clients in the same order for all requests, so that they cannot deadlock
     * @param holder the same for the retries of a request, which wait for the same response
     */
    ResponseLock(Node node, Context own, String topic, List<String> clients, long holder) {
        this.node = node;
        this.own = own;
        this.holder = holder;
        this.keys = clients.stream()
                .map(client -> UUID.nameUUIDFromBytes((topic + '\0' + client).getBytes(UTF_8)))
                .toList();
    }

    /** Tries to acquire the lock for as long as it is wanted, and returns whether that has succeeded. */
    Future<Boolean> acquire(long millis, BooleanSupplier wanted) {
        Promise<Boolean> acquired = Promise.promise();
        acquire(0, millis, wanted, acquired);
        return acquired.future();
    }

    private void acquire(int next, long millis, BooleanSupplier wanted, Promise<Boolean> acquired) {
        if (!wanted.getAsBoolean()) {
            keys.subList(0, next).forEach(key -> send(key, Action.WITHDRAW, 0));
            acquired.complete(false);
        } else if (next == keys.size()) {
            acquired.complete(true);
        } else {
            var unused = send(keys.get(next), Action.ACQUIRE, millis).onSuccess(granted -> {
                if (granted) {
                    acquire(next + 1, millis, wanted, acquired);
                } else {
                    own.owner().setTimer(RETRY_MILLIS, fired -> acquire(next, millis, wanted, acquired));
                }
            });
        }
    }

    /**
     * Ends the turn, and returns whether no other request has had the lock meanwhile.
     *
     * @param pauseMillis how long the next turn must wait, because another response may come
     */
    Future<Boolean> end(long pauseMillis) {
        return sendAll(Action.END, pauseMillis);
    }

    /** Frees the lock of an attempt that has sent nothing. Returns false if another attempt shares it. */
    Future<Boolean> withdraw() {
        return sendAll(Action.WITHDRAW, 0);
    }

    private Future<Boolean> sendAll(Action action, long millis) {
        List<Future<Boolean>> results =
                keys.stream().map(key -> send(key, action, millis)).toList();
        return Future.all(results).map(all -> results.stream().allMatch(Future::result));
    }

    private Future<Boolean> send(UUID key, Action action, long millis) {
        Promise<Boolean> granted = Promise.promise();
        Command command = new EventCommand.LockResponses(key, holder, action, millis);
        node.command(
                key.toString(),
                command,
                result -> own.runOnContext(back -> granted.complete(result instanceof Result.Done)));
        return granted.future();
    }
}
