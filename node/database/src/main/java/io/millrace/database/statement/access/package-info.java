/** The statements on users, roles, grants, row policies, settings profiles and quotas. */
@NullMarked
package io.millrace.database.statement.access;

import org.jspecify.annotations.NullMarked;
