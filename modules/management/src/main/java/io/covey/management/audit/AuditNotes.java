package io.covey.management.audit;

import io.vertx.ext.web.RoutingContext;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Collects audit details and warnings on the administration's thread, which must not touch the request. */
public final class AuditNotes {
    private static final int WARNINGS_MAX = 20;

    private final List<Consumer<RoutingContext>> notes = new ArrayList<>();

    private final Set<String> warnings = new LinkedHashSet<>();

    /** Adds warnings for the response and the log. */
    public void warn(List<String> more) {
        warnings.addAll(more);
    }

    /** Returns the first warnings, and the number of the others. An import may cause one per user. */
    public List<String> warnings() {
        List<String> first =
                new ArrayList<>(warnings.stream().limit(WARNINGS_MAX).toList());
        if (warnings.size() > WARNINGS_MAX) {
            first.add((warnings.size() - WARNINGS_MAX) + " more warnings are not shown");
        }
        return first;
    }

    /** Defers {@link AuditLog#setWhat}. */
    public void setWhat(String what) {
        notes.add(context -> AuditLog.setWhat(context, what));
    }

    /** Defers {@link AuditLog#addValue}. */
    public void addValue(String name, @Nullable String before, @Nullable String after) {
        notes.add(context -> AuditLog.addValue(context, name, before, after));
    }

    /** Adds the details to a request. Runs on the management event loop. */
    public void applyTo(RoutingContext context) {
        notes.forEach(note -> note.accept(context));
    }
}
