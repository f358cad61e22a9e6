/** Selects the JSON library that Vert.x uses. */
@NullMarked
package io.covey.json;

import org.jspecify.annotations.NullMarked;
