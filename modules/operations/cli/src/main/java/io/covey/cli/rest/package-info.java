/** Owns the REST client: the node's address, credentials, TLS trust and the wording of errors. */
@NullMarked
package io.covey.cli.rest;

import org.jspecify.annotations.NullMarked;
