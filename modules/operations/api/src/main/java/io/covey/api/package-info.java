/**
 * Owns the contract of the REST API: its routes, and the request and response records that the server and the command
 * line share. Component names are JSON field names, and must not change.
 */
@NullMarked
package io.covey.api;

import org.jspecify.annotations.NullMarked;
