/** Buckets that statements name: who may reach them, and with whose credentials. */
@NullMarked
package io.millrace.database.table.s3;

import org.jspecify.annotations.NullMarked;
