package io.covey.api;

/** A node that has rejected a change. */
public record NodeError(String node, String error) {}
