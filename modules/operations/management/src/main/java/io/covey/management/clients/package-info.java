/** Owns the routes that list, show and act on clients and sessions, and their connection history. */
@NullMarked
package io.covey.management.clients;

import org.jspecify.annotations.NullMarked;
