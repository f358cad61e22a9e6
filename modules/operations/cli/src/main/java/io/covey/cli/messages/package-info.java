/** The commands that publish, subscribe, and list subscriptions and retained messages. */
@NullMarked
package io.covey.cli.messages;

import org.jspecify.annotations.NullMarked;
