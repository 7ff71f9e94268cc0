/** The feature for BACKUP, RESTORE and the schedule of backups. Start at {@code backup.feature}. */
@NullMarked
package io.millrace.backup;

import org.jspecify.annotations.NullMarked;
