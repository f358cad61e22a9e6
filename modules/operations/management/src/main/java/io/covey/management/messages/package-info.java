/**
 * Owns the API's representation of messages and payloads, and the in-process client that publishes and subscribes for
 * it.
 */
@NullMarked
package io.covey.management.messages;

import org.jspecify.annotations.NullMarked;
