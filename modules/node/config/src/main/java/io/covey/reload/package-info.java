/** What the components of a node share for a reload: which keys it can apply, and changes that apply in two phases. */
@NullMarked
package io.covey.reload;

import org.jspecify.annotations.NullMarked;
