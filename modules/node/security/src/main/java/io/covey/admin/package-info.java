/** The administrative state that the cluster stores: users, roles, bans, API tokens, settings and the audit log. */
@NullMarked
package io.covey.admin;

import org.jspecify.annotations.NullMarked;
