/** What a RESTORE would do, worked out by pure functions before anything changes. */
@NullMarked
package io.millrace.backup.plan;

import org.jspecify.annotations.NullMarked;
