package io.covey.observability;

import io.covey.bucket.model.event.ClientEvent;
import io.covey.connection.spi.ConnectionEvent;
import io.covey.protocol.ReasonCode;
import java.util.Arrays;

/** Explains the stored reason of a disconnect, in the words of the client history. */
public final class DisconnectCauses {
    private DisconnectCauses() {}

    /** Returns the cause in English, given a reason of the client event {@code disconnected}. */
    public static String of(String reason) {
        if (reason.equals(ClientEvent.Disconnected.NODE_LOST)) {
            return ClientMessage.NODE_LOST.cause();
        }
        return Arrays.stream(ReasonCode.values())
                .filter(code -> ClientEvent.Disconnected.reasonOf(code).equals(reason))
                .findFirst()
                .map(code ->
                        Refusal.explain(ConnectionEvent.DISCONNECTED, code, "").why())
                .orElse(ClientMessage.UNKNOWN_CAUSE.cause());
    }
}
