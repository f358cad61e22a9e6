/**
 * Owns the routes for the administrative state: users, roles, ACL rules, bans, API tokens, settings, export and import.
 */
@NullMarked
package io.covey.management.admin;

import org.jspecify.annotations.NullMarked;
