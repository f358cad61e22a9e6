package io.covey.bucket.retained;

import io.covey.bucket.model.RetainedKind;
import io.covey.bucket.session.RouteCounts;
import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;
import io.covey.routing.RouteTable;
import org.jspecify.annotations.Nullable;

/**
 * Maintains the {@link TopicShapes} of a bucket's retained messages, and publishes them as one route once they cover
 * all topics. It does nothing until the first {@code IndexRetained} command.
 */
final class ShapeRoute {
    /** The maximum number of topics that one command examines. */
    static final int SLICE_TOPICS_MAX = 4_096;
    /** Shapes never narrow, so they are discarded once the removals exceed the remaining topics by this many. */
    static final int REMOVALS_MAX = 10_000;

    private final RetainedIndex index;
    private final RouteCounts routes;
    private @Nullable TopicShapes shapes;
    /** The last topic that was examined, while the shapes are incomplete. */
    private String after = "";
    /** Null while the shapes are incomplete. */
    private @Nullable String route;

    private long version;
    private long removals;

    ShapeRoute(RetainedIndex index, RouteCounts routes) {
        this.index = index;
        this.routes = routes;
    }

    /** Returns how often the route has changed. */
    long version() {
        return version;
    }

    /** Returns whether a snapshot must include this state. */
    boolean isUsed() {
        return shapes != null || version > 0;
    }

    /** Adds the next slice of the stored topics to the shapes, and publishes them after the last one. */
    void indexSlice() {
        if (route != null) {
            return;
        }
        TopicShapes growing = shapes == null ? new TopicShapes() : shapes;
        shapes = growing;
        RetainedIndex.Cursor cursor = index.new Cursor();
        cursor.seekAfter(after);
        RetainedValue value = cursor.value();
        for (int i = 0; i < SLICE_TOPICS_MAX && value != null; i++) {
            added(value);
            after = value.topic();
            cursor.next();
            value = cursor.value();
        }
        if (value == null) {
            after = "";
            publish(routeOf(growing));
        }
    }

    /** Records a message on a topic that had none. */
    void added(RetainedValue value) {
        if (shapes != null && value.kind() == RetainedKind.MESSAGE && shapes.add(value.topic()) && route != null) {
            publish(routeOf(shapes));
        }
    }

    /** Records the removal of a message. */
    void removed(int remaining) {
        if (route != null && ++removals > REMOVALS_MAX + remaining) {
            shapes = null;
            removals = 0;
            publish(null);
        }
    }

    private static String routeOf(TopicShapes complete) {
        return RouteTable.RETAINED_SHAPES_PREFIX + complete.text();
    }

    private void publish(@Nullable String next) {
        routes.replaceShapes(route, next);
        route = next;
        version++;
    }

    void write(ByteWriter out) {
        out.varLong(version).varLong(removals).bool(shapes != null);
        if (shapes != null) {
            out.string(shapes.text()).string(after).bool(route != null);
        }
    }

    void read(ByteReader in) {
        version = in.varLong();
        removals = in.varLong();
        if (in.bool()) {
            shapes = TopicShapes.parse(in.string());
            after = in.string();
            if (in.bool()) {
                route = routeOf(shapes);
                routes.restoreShapes(route);
            }
        }
    }
}
