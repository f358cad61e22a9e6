/** Owns the delivery of the dashboard's static files and their security headers. */
@NullMarked
package io.covey.management.dashboard;

import org.jspecify.annotations.NullMarked;
