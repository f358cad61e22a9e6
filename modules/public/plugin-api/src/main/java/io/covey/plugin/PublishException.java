package io.covey.plugin;

/** Reports that a message of {@link PluginContext#publish} was not acknowledged. */
public final class PublishException extends RuntimeException {
    private static final long serialVersionUID = 1;

    /** The MQTT 5 reason code. */
    private final int reasonCode;

    private PublishException(int reasonCode, String message) {
        super(message, null, false, false);
        this.reasonCode = reasonCode;
    }

    /** Creates an exception with an MQTT 5 reason code. */
    public static PublishException of(int reasonCode, String message) {
        return new PublishException(reasonCode, message);
    }

    /**
     * Returns the MQTT 5 reason code, such as 0x90 (Topic Name invalid), 0x97 (Quota exceeded) or 0x99 (Payload format
     * invalid). After 0x88 (Server unavailable), the message may have been published, so a retry can duplicate it.
     */
    public int reasonCode() {
        return reasonCode;
    }
}
