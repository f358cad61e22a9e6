package io.covey.config;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import org.snakeyaml.engine.v2.common.Anchor;
import org.snakeyaml.engine.v2.events.AliasEvent;
import org.snakeyaml.engine.v2.events.Event;
import org.snakeyaml.engine.v2.events.NodeEvent;
import org.snakeyaml.engine.v2.events.ScalarEvent;

/**
 * Guards against YAML bombs, in which a few nested aliases ({@code *name}) expand to gigabytes. Measures the depth and
 * the expanded length of a document before it is loaded.
 */
final class YamlBounds {
    /** The maximum nesting depth, which exceeds that of any valid key. */
    static final int DEPTH_MAX = 20;

    private final long lengthMax;
    private final int depthMax;
    private final Map<Anchor, Long> lengths = new HashMap<>();

    /** The lengths of the currently open mappings and lists, innermost first. {@link #anchors} holds their anchors. */
    private final Deque<Long> open = new ArrayDeque<>();

    private final Deque<Anchor> anchors = new ArrayDeque<>();

    private static final Anchor NONE = new Anchor("none");

    /** @param lengthMax the maximum total length of all keys and values, counting one extra character for each */
    YamlBounds(long lengthMax) {
        this(lengthMax, DEPTH_MAX);
    }

    YamlBounds(long lengthMax, int depthMax) {
        this.depthMax = depthMax;
        this.lengthMax = lengthMax;
        open.push(0L);
    }

    /** Accounts for the next parser event. Returns a description of the exceeded limit, or the empty string. */
    String exceededBy(Event event) {
        switch (event.getEventId()) {
            case MappingStart, SequenceStart -> {
                open.push(1L);
                anchors.push(((NodeEvent) event).getAnchor().orElse(NONE));
            }
            case MappingEnd, SequenceEnd -> {
                long length = open.pop();
                lengths.put(anchors.pop(), length);
                add(length);
            }
            case Scalar -> {
                ScalarEvent scalar = (ScalarEvent) event;
                long length = 1L + scalar.getValue().length();
                scalar.getAnchor().ifPresent(anchor -> lengths.put(anchor, length));
                add(length);
            }
            case Alias -> add(lengths.getOrDefault(((AliasEvent) event).getAlias(), 0L));
            default -> {
                // Other events have no content.
            }
        }
        if (open.size() > depthMax) {
            return "the document is nested more than " + depthMax + " levels deep";
        }
        return open.element() > lengthMax
                ? "with its aliases expanded, the document is longer than " + lengthMax + " characters"
                : "";
    }

    private void add(long length) {
        open.push(open.pop() + length);
    }
}
