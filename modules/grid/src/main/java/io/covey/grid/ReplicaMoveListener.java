package io.covey.grid;

/** Hears of each replica that moves, at the member that leads the moves and on the thread that does. */
public interface ReplicaMoveListener {
    /** One is about to move; it does when this returns. */
    void begins();

    /** It has moved, or could not. */
    void ended();
}
