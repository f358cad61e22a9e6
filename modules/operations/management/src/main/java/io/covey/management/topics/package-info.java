/** Owns the routes for topics, traffic, subscriptions, and retained and delayed messages. */
@NullMarked
package io.covey.management.topics;

import org.jspecify.annotations.NullMarked;
