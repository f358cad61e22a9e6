/** The grants and reports of the messages that a group lends to its members, and the dead letters of failed loans. */
@NullMarked
package io.covey.bucket.loan;

import org.jspecify.annotations.NullMarked;
