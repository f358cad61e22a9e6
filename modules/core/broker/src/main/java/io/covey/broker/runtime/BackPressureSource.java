package io.covey.broker.runtime;

/** A lane or channel that is overloaded, so that clients publishing to it are paused. */
public interface BackPressureSource {
    /** Resumes the connection once, when there is capacity again. */
    void resumeLater(Paused connection);

    /** A connection that is not read because of back-pressure. */
    interface Paused {
        /** Resumes reading, because the lane or channel has capacity again. */
        void resume();
    }
}
