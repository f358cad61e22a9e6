/** The syntax of Topic Names and Topic Filters, and the topics to which the broker gives a meaning. */
@NullMarked
package io.covey.protocol.topic;

import org.jspecify.annotations.NullMarked;
