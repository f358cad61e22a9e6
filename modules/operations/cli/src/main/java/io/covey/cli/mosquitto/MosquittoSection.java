package io.covey.cli.mosquitto;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The options of one listener, one bridge or the whole broker. Translating an option removes it, so that none can be
 * overlooked: the remaining ones are reported.
 */
final class MosquittoSection {
    private final List<MosquittoOption> options = new ArrayList<>();

    void add(MosquittoOption option) {
        options.add(option);
    }

    boolean has(String name) {
        return options.stream().anyMatch(option -> option.name().equals(name));
    }

    /** Removes and returns the options with any of these names, in file order. */
    List<MosquittoOption> takeAll(String... names) {
        List<String> wanted = List.of(names);
        List<MosquittoOption> taken = options.stream()
                .filter(option -> wanted.contains(option.name()))
                .toList();
        options.removeIf(option -> wanted.contains(option.name()));
        return taken;
    }

    /** Removes the options with any of these names and returns the last, which is the effective one. */
    Optional<MosquittoOption> take(String... names) {
        return takeAll(names).stream().reduce((earlier, later) -> later);
    }

    /** Removes a boolean option, and returns it if it is true. */
    Optional<MosquittoOption> takeIfTrue(String name) {
        return take(name).filter(MosquittoOption::isTrue);
    }

    /** Removes a boolean option, and returns it if it is false. */
    Optional<MosquittoOption> takeIfFalse(String name) {
        return take(name).filter(option -> !option.isTrue());
    }

    /** Removes and returns all remaining options. */
    List<MosquittoOption> takeRest() {
        List<MosquittoOption> rest = List.copyOf(options);
        options.clear();
        return rest;
    }

    /** Returns the effective option of this name without removing it. */
    Optional<MosquittoOption> peek(String name) {
        return options.stream().filter(option -> option.name().equals(name)).reduce((earlier, later) -> later);
    }
}
