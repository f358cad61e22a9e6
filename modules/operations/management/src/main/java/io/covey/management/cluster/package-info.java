/** Owns the routes for node status, configuration drift, listeners, drain and backup. */
@NullMarked
package io.covey.management.cluster;

import org.jspecify.annotations.NullMarked;
