package io.covey.broker;

/** A lane or channel that is overloaded, so that clients publishing to it are paused. */
interface BackPressureSource {
    /** Resumes the connection once, when there is capacity again. */
    void resumeLater(ShardConnection connection);
}
