/** Owns the declaration of a route, the constraints on its fields, and the conversion between records and JSON. */
@NullMarked
package io.covey.api.binding;

import org.jspecify.annotations.NullMarked;
