package io.covey.broker.lane;

import io.covey.bucket.command.Command;
import io.covey.bucket.command.Result;
import java.util.List;
import java.util.function.Consumer;

/** Acknowledgements that are collected until their lane sends a batch, and go first in it. */
public interface MergedCommand {
    /**
     * Adds the command and the handler of its result to a batch.
     *
     * @return whether the lane's next batch must wait until that handler has run
     */
    boolean take(List<Command> commands, List<Consumer<? super Result>> handlers);
}
