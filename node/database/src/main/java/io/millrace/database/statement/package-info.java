/**
 * Runs statements: reads the text, merges settings, and hands each kind of statement to whoever does it. Behind {@link
 * io.millrace.database.session.QueryService}.
 */
@NullMarked
package io.millrace.database.statement;

import org.jspecify.annotations.NullMarked;
