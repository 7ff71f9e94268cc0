/** BACKUP, RESTORE, SHOW BACKUPS, CHECK BACKUP and DROP BACKUP. The work is done below {@code backup}. */
@NullMarked
package io.millrace.backup.statement;

import org.jspecify.annotations.NullMarked;
