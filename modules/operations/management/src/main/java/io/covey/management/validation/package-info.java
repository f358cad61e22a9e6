/** Shows the message validations of all nodes, and the messages that they have found invalid. */
@NullMarked
package io.covey.management.validation;

import org.jspecify.annotations.NullMarked;
