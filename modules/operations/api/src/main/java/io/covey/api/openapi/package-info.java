/** Owns the generation of the OpenAPI document from the routes and their records. */
@NullMarked
package io.covey.api.openapi;

import org.jspecify.annotations.NullMarked;
