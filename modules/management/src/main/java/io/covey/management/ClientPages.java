package io.covey.management;

import io.covey.broker.ClientsCallback;
import io.covey.broker.Node;
import io.covey.bucket.Result.SessionLine;
import io.covey.bucket.SessionFilter;
import io.covey.management.ClientEndpointLookup.Candidates;
import io.covey.observability.Health;
import io.covey.rpc.ClusterRpc.Answers;
import io.vertx.core.Context;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Lists clients by client id, page by page. The buckets know their sessions, and the nodes from where they connected. A search by the latter begins at the
 * nodes, and goes on until the page is full. Only the management loop uses this.
 */
final class ClientPages {
    /** A search that takes longer answers with what it has found, and the next page goes on from there. */
    private static final long NANOS_MAX = TimeUnit.SECONDS.toNanos(3);

    /** Candidates of a step at least, so that a search for few among many takes few steps. */
    private static final int CANDIDATES_MIN = 500;

    private final Vertx vertx;
    private final RunningBroker broker;
    private final ClientEndpointLookup contacts;
    private final Health health;

    ClientPages(Vertx vertx, RunningBroker broker, ClientEndpointLookup contacts, Health health) {
        this.vertx = vertx;
        this.broker = broker;
        this.contacts = contacts;
        this.health = health;
    }

    /**
     * Some clients, sorted by client id.
     *
     * @param clients as {@code ClientSummary} of the API's document
     * @param next the client id after which the next page begins, or null on the last page
     * @param missing which part of the cluster has not answered
     * @param obstacle why nobody can tell at the moment, or null
     */
    record Page(List<JsonObject> clients, @Nullable String next, JsonObject missing, @Nullable String obstacle) {}

    /** Lists clients whose ids come after this one. */
    void list(ClientFilter filter, String after, int max, Consumer<Page> done) {
        new Search(filter, after, max, done).step();
    }

    private final class Search {
        private final ClientFilter filter;
        private final int max;
        private final Consumer<Page> done;
        private final long untilNanos = System.nanoTime() + NANOS_MAX;
        private final List<JsonObject> page = new ArrayList<>();
        private final Collection<String> silent = new TreeSet<>();
        private int partitionsMissing;
        private String after;

        Search(ClientFilter filter, String after, int max, Consumer<Page> done) {
            this.filter = filter;
            this.after = after;
            this.max = max;
            this.done = done;
        }

        void step() {
            if (filter.contact().isAny()) {
                ask(filter.sessions(), after, max, this::joined);
            } else {
                contacts.search(
                        filter.contact(),
                        filter.sessions().clientIds(),
                        after,
                        Math.max(max, CANDIDATES_MIN),
                        this::take);
            }
        }

        private void take(Candidates found) {
            silent.addAll(found.answers().silent());
            List<String> clientIds = found.clientIds();
            if (clientIds.isEmpty()) {
                tell(null);
                return;
            }
            // Buckets list at most max of them. Then the next step begins behind the last one that they have listed.
            ask(filter.sessions().among(clientIds), after, max, next -> {
                String last = clientIds.get(clientIds.size() - 1);
                joined(next != null ? next : found.more() ? last : null);
            });
        }

        private void ask(SessionFilter sessions, String from, int count, Consumer<@Nullable String> joined) {
            Context own = vertx.getOrCreateContext();
            Node node = broker.serving();
            if (node == null) {
                refuse("this node does not serve at the moment");
                return;
            }
            node.findClients(sessions, from, count, new ClientsCallback() {
                @Override
                public void found(List<SessionLine> lines, @Nullable String next, int missing) {
                    own.runOnContext(back -> {
                        partitionsMissing = Math.max(partitionsMissing, missing);
                        join(lines, next, joined);
                    });
                }

                @Override
                public void unavailable(String reason) {
                    own.runOnContext(back -> refuse(reason));
                }
            });
        }

        private void join(List<SessionLine> lines, @Nullable String next, Consumer<@Nullable String> joined) {
            List<String> counted = lines.stream()
                    .filter(line -> line.connected() && line.subscriptions() == 0)
                    .map(SessionLine::clientId)
                    .toList();
            contacts.find(lines.stream().map(SessionLine::clientId).toList(), counted, (known, answers) -> {
                silent.addAll(answers.silent());
                String goOn = next;
                for (SessionLine line : lines) {
                    JsonObject contact = known.get(line.clientId());
                    if (page.size() == max) {
                        goOn = page.get(max - 1).getString("clientId");
                        break;
                    }
                    if (filter.contact().isAny() || contact != null && includes(contact)) {
                        page.add(summary(line, contact));
                    }
                }
                joined.accept(goOn);
            });
        }

        private boolean includes(JsonObject contact) {
            return filter.contact()
                    .includes(
                            contact.getString("user"),
                            contact.getString("address"),
                            contact.getString("listener"),
                            contact.getString("protocol"));
        }

        /** @param next where to go on, or null if nothing follows */
        private void joined(@Nullable String next) {
            if (next == null || page.size() >= max || System.nanoTime() > untilNanos) {
                tell(next);
            } else {
                after = next;
                step();
            }
        }

        private void tell(@Nullable String next) {
            done.accept(new Page(page, next, missing(), null));
        }

        private void refuse(String reason) {
            done.accept(new Page(List.of(), null, missing(), reason));
        }

        private JsonObject missing() {
            return Responses.missing(new Answers(List.of(), List.copyOf(silent)), partitionsMissing);
        }
    }

    private JsonObject summary(SessionLine line, @Nullable JsonObject contact) {
        return ClientJson.summary(line, contact, ManagementServer.clusterMillis(health));
    }
}
