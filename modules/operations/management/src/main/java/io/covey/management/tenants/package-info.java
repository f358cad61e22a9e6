/** The routes for tenants. */
@NullMarked
package io.covey.management.tenants;

import org.jspecify.annotations.NullMarked;
