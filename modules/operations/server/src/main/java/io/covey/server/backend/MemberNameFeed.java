package io.covey.server.backend;

import java.util.List;
import java.util.function.Consumer;

/** Passes the names of the members to one listener, which may subscribe before or after the first view. Thread-safe. */
final class MemberNameFeed {
    private List<String> latest = List.of();
    private Consumer<List<String>> listener = _ -> {};

    synchronized void subscribe(Consumer<List<String>> subscriber) {
        listener = subscriber;
        subscriber.accept(latest);
    }

    synchronized void publish(List<String> names) {
        latest = names;
        listener.accept(names);
    }
}
