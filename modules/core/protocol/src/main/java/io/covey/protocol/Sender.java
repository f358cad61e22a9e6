package io.covey.protocol;

/**
 * The publisher of a tracked message, as its delivery receipts name it. Receivers of the message never see it.
 *
 * @param user see {@link Identity#user}
 */
public record Sender(String clientId, String user) {
    private static final int BYTES = 112;

    /** Returns the estimated heap size. Snapshots record the total, so the formula must not change. */
    public int bytes() {
        return BYTES + 2 * (clientId.length() + user.length());
    }

    public ByteWriter write(ByteWriter out) {
        return out.string(clientId).string(user);
    }

    public static Sender read(ByteReader in) {
        return new Sender(in.string(), in.string());
    }
}
