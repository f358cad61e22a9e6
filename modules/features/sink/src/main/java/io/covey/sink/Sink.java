package io.covey.sink;

/** A configured sink: its current settings, and the monitor that it keeps across reloads. */
record Sink(SinkSettings settings, SinkMonitor monitor) {}
