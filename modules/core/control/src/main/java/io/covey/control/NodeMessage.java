package io.covey.control;

/**
 * A message between nodes. Messages can be lost, so a sender that needs a reply must retry [persist before delivery].
 */
public interface NodeMessage {}
