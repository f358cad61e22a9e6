package io.covey.broker.query;

/** Receives the result of an operator's query: exactly one call, on one of the node's event loops, within seconds. */
public interface QueryCallback<T> {
    void found(QueryPage<T> page);

    /** Reports that the query cannot be served now. */
    void unavailable(String reason);
}
