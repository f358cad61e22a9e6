package io.covey.benchmarks.sink;

import java.util.List;

/** A target of the sinks benchmark, as the driver counts its rows and as the baseline's subscriber writes them. */
public enum BenchTarget {
    HTTP,
    POSTGRES,
    KAFKA;

    /** A message as the baseline's subscriber has received it. */
    public record Reading(String device, long receivedMillis, byte[] payload) {}

    /** Counts the rows that a target has accepted. */
    public interface Counter extends AutoCloseable {
        long rows();

        /** Discards earlier rows if they would slow down the next round. */
        default void prepare() {}

        @Override
        void close();
    }

    /** Writes batches for the baseline. A failure throws {@code DriverFailure}. */
    public interface Writer {
        void write(List<Reading> batch);
    }

    /** @param address a URL, a JDBC URL or Kafka's HOST:PORT; the HTTP counter is itself the server at that URL */
    public Counter counter(String address) {
        return switch (this) {
            case HTTP -> new HttpRows.Receiver(address);
            case POSTGRES -> new PostgresRows(address);
            case KAFKA -> new KafkaRows.Offsets(address);
        };
    }

    public Writer writer(String address) {
        return switch (this) {
            case HTTP -> new HttpRows.Poster(address);
            case POSTGRES -> new PostgresRows(address);
            case KAFKA -> new KafkaRows.Sender(address);
        };
    }
}
