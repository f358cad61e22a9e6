/** Reads the rows of CSV, JSON and YAML files that are imported, without validating their content. */
@NullMarked
package io.covey.admin.table;

import org.jspecify.annotations.NullMarked;
