package io.covey.rpc;

import io.covey.broker.RpcHandler;
import io.covey.broker.ScatterGatherResult;
import io.vertx.core.Context;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Asks the management interfaces of all nodes the same question, so that every node can answer for the whole cluster. Questions and answers are JSON. A new
 * release may add fields, since nodes of several releases ask each other during an upgrade. A node does not answer questions of a kind that it does not know.
 */
public final class ClusterRpc implements RpcHandler {
    /** How long a node may take to answer. */
    public static final int MILLIS_MAX = 2_000;

    /** A cluster with more nodes that come and go than this forgets the names of all, and learns them again. */
    private static final int NAMES_MAX = 10_000;

    private static final int NAMES_MILLIS = 1_000;

    private static final String NAMES = "names";
    private static final String KIND = "question";
    private static final String NODE = "node";

    private final Vertx vertx;
    private final String nodeName;
    private final Cluster cluster;
    private final Map<String, BiConsumer<JsonObject, Consumer<JsonObject>>> respondents = new ConcurrentHashMap<>();
    private final Map<Long, String> names = new ConcurrentHashMap<>();

    /** The way to other nodes. */
    public interface Cluster {
        /** As {@link io.covey.broker.Node#ask}. While this node does not serve, it hands over a result without answers. */
        void ask(@Nullable Long node, byte[] question, int millisMax, Consumer<ScatterGatherResult> done);
    }

    /**
     * What came of a question.
     *
     * @param all one answer of each node that has replied; each has the node's name as {@code node}
     * @param silent the names of the nodes that have not replied
     */
    public record Answers(List<JsonObject> all, List<String> silent) {}

    /**
     * @param vertx answers arrive on its event loop, which is that of the management port
     * @param nodeName the name of this node
     */
    public ClusterRpc(Vertx vertx, String nodeName, Cluster cluster) {
        this.vertx = vertx;
        this.nodeName = nodeName;
        this.cluster = cluster;
    }

    /**
     * Asks nodes for their names when they come, so that answers can name one that has been silent ever since.
     *
     * @param present tells the incarnations of the cluster's nodes
     */
    public void learnNames(Supplier<List<Long>> present) {
        on(NAMES, (asked, answer) -> answer.accept(new JsonObject())); // every answer has the name
        vertx.setPeriodic(NAMES_MILLIS, timer -> {
            if (!names.keySet().containsAll(present.get())) {
                ask(NAMES, new JsonObject(), answers -> {});
            }
        });
    }

    /**
     * Answers questions of this kind from now on.
     *
     * @param respondent gets the question and answers it from any thread. It runs on the event loop of the management port
     */
    public void on(String kind, BiConsumer<JsonObject, Consumer<JsonObject>> respondent) {
        respondents.put(kind, respondent);
    }

    /** Asks every node. The answers come on the event loop of the management port. */
    public void ask(String kind, JsonObject question, Consumer<Answers> done) {
        ask(null, kind, question, done);
    }

    /** Asks the node with this incarnation, or every node. */
    public void ask(@Nullable Long node, String kind, JsonObject question, Consumer<Answers> done) {
        Context own = vertx.getOrCreateContext();
        byte[] text = question.copy().put(KIND, kind).toBuffer().getBytes();
        cluster.ask(node, text, MILLIS_MAX, result -> own.runOnContext(back -> done.accept(read(result))));
    }

    private Answers read(ScatterGatherResult result) {
        List<JsonObject> all = new ArrayList<>();
        if (names.size() > NAMES_MAX) {
            names.clear();
        }
        result.answers().forEach((node, text) -> {
            JsonObject answer = new JsonObject(Buffer.buffer(text));
            names.put(node, answer.getString(NODE));
            all.add(answer);
        });
        return new Answers(all, result.silent().stream().map(this::name).toList());
    }

    /** Whether the node with this incarnation has ever answered. */
    public boolean hasAnswered(long node) {
        return names.containsKey(node);
    }

    /** The name of the node with this incarnation, or the incarnation if the node has never answered. */
    public String name(long node) {
        return names.getOrDefault(node, Long.toString(node));
    }

    @Override
    public void answer(byte[] question, Consumer<byte[]> answer) {
        vertx.runOnContext(turn -> {
            JsonObject asked = new JsonObject(Buffer.buffer(question));
            BiConsumer<JsonObject, Consumer<JsonObject>> respondent = respondents.get(asked.getString(KIND));
            if (respondent != null) { // a node of a later release asks what this one does not know
                respondent.accept(
                        asked,
                        told -> answer.accept(
                                told.put(NODE, nodeName).toBuffer().getBytes()));
            }
        });
    }
}
