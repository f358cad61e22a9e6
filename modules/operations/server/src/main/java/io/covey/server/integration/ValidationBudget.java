package io.covey.server.integration;

import io.covey.deadletter.DeadLetterMonitor;
import io.covey.deadletter.DeadLetterQueue;
import io.covey.deadletter.ValidationDeadLetters;
import io.covey.validation.Validations;
import java.util.List;
import java.util.function.LongUnaryOperator;
import java.util.stream.Collectors;

/** Applies the budget of dead letters to those of validations. Thread-safe. */
public final class ValidationBudget {
    private final Validations validations;
    private final DeadLetterMonitor monitor;
    private final ValidationDeadLetters letters;

    public ValidationBudget(Validations validations, DeadLetterMonitor monitor, DeadLetterQueue.ServingNode serving) {
        this.validations = validations;
        this.monitor = monitor;
        this.letters = new ValidationDeadLetters(serving, LongUnaryOperator.identity()); // it lists none
    }

    /** Measures the queues without blocking. One that does not respond keeps its state until the next call. */
    public void poll() {
        List<String> names = validations.withDeadLetters();
        monitor.configure(
                DeadLetterMonitor.Owner.VALIDATIONS,
                names.stream().collect(Collectors.toMap(name -> name, name -> 0L)));
        for (String name : names) {
            var unused = letters.of(name)
                    .bytes()
                    .thenAccept(bytes -> validations.setDeadLettersFull(
                            name, monitor.measure(DeadLetterMonitor.Owner.VALIDATIONS, name, bytes)));
        }
    }
}
